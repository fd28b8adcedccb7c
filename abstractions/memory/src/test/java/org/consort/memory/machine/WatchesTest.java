package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.memory.Memory;
import org.consort.memory.MemoryEvent;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WatchesTest {
    private static final int WRITES = 1_000;

    private final Cluster cluster = new Cluster(2);
    private final Session session = Session.on(cluster.at(0));
    private final Region region = session.region("r");
    private final List<String> heard = new ArrayList<>();

    private final class RecordingListener implements RegionListener {
        @Override
        public void changed(long index, List<MemoryEvent> changes) {
            StringBuilder text = new StringBuilder();
            for (MemoryEvent change : changes) {
                text.append(change.offset()).append("=");
                for (int i = 0; i < change.bytes().remaining(); i++) {
                    text.append(change.bytes().get(i));
                }
                text.append(" ");
            }
            heard.add(text.toString().strip());
        }

        @Override
        public void compacted(long after, long to) {
            heard.add("missed");
        }

        @Override
        public void dropped(long index) {
            heard.add("dropped");
        }
    }

    @BeforeEach
    void create_region() {
        cluster.settled(cluster.at(0).create("r", 1 << 20));
    }

    @Test
    void listener_receives_each_change_in_its_range_once_and_in_order() {
        Registration watch = cluster.at(1).watch(RegionWatch.of("r", 10, 4), new RecordingListener());
        region.set(8, new byte[] {1, 2, 3});
        region.setByte(13, (byte) 9);
        region.setByte(14, (byte) 9);
        var release = Outcome.of(session.release());
        var add = Outcome.of(region.getAndAdd(NumberType.BYTE, 12, (byte) 5));
        var fails = Outcome.of(region.compareAndSet(NumberType.BYTE, 12, (byte) 6, (byte) 7));
        var outside = Outcome.of(region.setRelease(14, new byte[5]));
        cluster.settle();
        assertTrue(
                release.join().isDone() && add.join().isDone() && outside.join().isDone());
        assertEquals(false, fails.join().orThrow());
        assertEquals(List.of("10=3 13=9", "12=5"), heard);
        watch.close();
        cluster.settled(region.setRelease(10, new byte[1]));
        assertEquals(2, heard.size());
    }

    @Test
    void node_serves_no_reads_or_watch_events_before_its_first_join() {
        Cluster.Node joiner = cluster.prepare(0);
        Memory memory = (Memory) joiner.model.api();
        memory.watch(RegionWatch.of("r"), new RecordingListener());
        joiner.machine.viewChanged(joiner.entered());
        cluster.settled(region.setRelease(0, new byte[] {1}));
        joiner.catchUp();
        assertThrows(
                NotExecutedException.class, () -> Session.on(memory).region("r").getByte(0));

        cluster.join(joiner);
        cluster.settled(region.setRelease(0, new byte[] {2}));
        assertEquals(List.of("0=2"), heard);
    }

    @Test
    void closing_a_watch_before_its_first_callback_does_not_hang() {
        cluster.at(1).watch(RegionWatch.of("r"), new RecordingListener()).close();
        assertTimeoutPreemptively(Duration.ofSeconds(20), cluster::settle);
    }

    @Test
    void watch_reports_a_gap_when_the_member_adopts_the_state_of_another_timeline() {
        Cluster.Node node = cluster.nodes.get(1);
        cluster.at(1).watch(RegionWatch.of("r"), new RecordingListener());
        cluster.settled(region.setRelease(1, new byte[] {1}));
        byte[] state = node.save();
        cluster.changeTimeline();
        assertEquals(List.of("1=1"), heard);
        node.restore(state);
        cluster.changeTimeline();
        cluster.settled(region.setRelease(1, new byte[] {2}));
        assertEquals(List.of("1=1", "missed", "1=2"), heard);
    }

    /** A listener that records which bytes were reported as changed, and which bytes should have been reported. */
    private record Noted(RegionWatch watch, BitSet heard, BitSet expected) implements RegionListener {
        @Override
        public void changed(long index, List<MemoryEvent> changes) {
            for (MemoryEvent change : changes) {
                int from = (int) change.offset();
                heard.set(from, from + change.bytes().remaining());
            }
        }

        @Override
        public void compacted(long after, long to) {}

        void expect(int at) {
            if (at >= watch.offset() && at - watch.offset() < watch.length()) {
                expected.set(at);
            }
        }
    }

    @Test
    void each_of_many_watches_receives_exactly_the_changes_in_its_own_range() {
        Random random = new Random(24);
        int bytes = 500;
        List<Noted> open = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            long length = i % 50 == 1 ? Long.MAX_VALUE : 1 + random.nextInt(bytes / 10);
            Noted noted = new Noted(RegionWatch.of("r", random.nextInt(bytes), length), new BitSet(), new BitSet());
            Registration registration = cluster.at(1).watch(noted.watch(), noted);
            if (i % 3 == 0) {
                registration.close();
            } else {
                open.add(noted);
            }
        }
        for (int write = 0; write < 20; write++) {
            int from = random.nextInt(bytes);
            int length = random.nextInt(20);
            cluster.settled(region.setRelease(from, new byte[length]));
            IntStream.range(from, from + length).forEach(at -> open.forEach(noted -> noted.expect(at)));
        }
        open.forEach(noted -> assertEquals(noted.expected(), noted.heard(), noted.watch()::toString));
    }

    @Test
    @Tag("full")
    void the_cost_of_a_write_does_not_depend_on_watches_that_it_does_not_touch() {
        cluster.at(1).watch(RegionWatch.of("r", 50_000, 1), new RecordingListener());
        long withOne = fastestWriteNanos(50_000);
        IntStream.range(0, 100_000)
                .filter(at -> at != 50_000)
                .forEach(at -> cluster.at(1).watch(RegionWatch.of("r", at, 1), new RecordingListener()));

        long withMany = fastestWriteNanos(50_000);

        assertEquals(2 * WRITES, heard.size());
        assertTrue(withMany < 10 * withOne, withMany + " ns with 100,000 watches, " + withOne + " ns with one");
    }

    /**
     * Returns the duration of the fastest of many writes. The minimum is used because a busy machine slows down some
     * writes, but not all of them.
     */
    private long fastestWriteNanos(int offset) {
        long fastest = Long.MAX_VALUE;
        for (int i = 0; i < WRITES; i++) {
            long start = System.nanoTime();
            cluster.settled(region.setRelease(offset, new byte[1]));
            fastest = Math.min(fastest, System.nanoTime() - start);
        }
        return fastest;
    }

    @Test
    void watch_reports_that_its_region_was_dropped_and_continues_with_a_new_region_of_that_name() {
        cluster.at(0).watch(RegionWatch.of("r"), new RecordingListener());
        cluster.settled(cluster.at(1).drop("r"));
        cluster.settled(cluster.at(1).create("r", 8));
        cluster.settled(region.setRelease(0, new byte[] {1}));
        assertEquals(List.of("dropped", "0=1"), heard);
    }

    @Test
    void slow_listener_is_notified_of_missed_events_and_then_receives_new_events() {
        Cluster.Node node = cluster.nodes.get(1);
        node.lags = true;
        cluster.at(1).watch(RegionWatch.of("r"), new RecordingListener());
        for (int i = 0; i < 7; i++) {
            cluster.settled(region.setRelease(0, new byte[1 << 20]));
        }
        // All entries are applied before any callback runs, so the watch's event queue overflows at the fourth entry.
        node.catchUp();
        node.settle();
        assertEquals(List.of("missed"), heard.subList(3, heard.size()));
        cluster.nodes.get(1).lags = false;
        heard.clear();
        cluster.settled(region.setRelease(0, new byte[] {5}));
        assertEquals(List.of("0=5"), heard);
        assertEquals(1, cluster.at(1).statistics().number("memory.compacted"));
    }

    @Test
    void listener_that_throws_still_receives_the_next_event() {
        cluster.at(0).watch(RegionWatch.of("r"), new RegionListener() {
            @Override
            public void changed(long index, List<MemoryEvent> changes) {
                heard.add("one");
                throw new IllegalStateException("a fault of the listener");
            }

            @Override
            public void compacted(long after, long to) {}
        });
        for (int i = 0; i < 2; i++) {
            region.setRelease(0, new byte[] {1});
        }
        for (int tries = 0; tries < 3; tries++) {
            try {
                cluster.settle();
            } catch (IllegalStateException e) {
                assertEquals("a fault of the listener", e.getMessage());
            }
        }
        assertEquals(List.of("one", "one"), heard);
    }

    @Test
    void watch_reports_a_gap_after_a_rejoin_only_if_it_has_missed_a_change() {
        RegionWatch watch = RegionWatch.of("r");
        Registration first = cluster.at(1).watch(watch, new RecordingListener());
        cluster.settled(region.setRelease(0, new byte[] {1}));
        cluster.settled(region.setRelease(1, new byte[] {2}));
        cluster.nodes.get(1).machine.stop();
        cluster.settle();
        first.close();
        Cluster.Node next = cluster.new Node(cluster.nodes.get(1).member);
        ((org.consort.memory.Memory) next.model.api()).watch(watch, new RecordingListener());
        next.restore(cluster.nodes.get(0).save());
        next.machine.viewChanged(next.entered());
        next.settle();
        assertEquals(List.of("0=1", "1=2"), heard);
        cluster.settled(region.setRelease(2, new byte[] {3}));
        next.restore(cluster.nodes.get(0).save());
        next.machine.snapshot().close();
        next.settle();
        assertEquals(List.of("0=1", "1=2", "missed"), heard);
    }
}
