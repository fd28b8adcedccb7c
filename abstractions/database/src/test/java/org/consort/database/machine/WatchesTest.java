package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.consort.Registration;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches on a single member. The test decides when the member's callbacks run. */
class WatchesTest {

    private final Cluster cluster = new Cluster(1);
    private final Cluster.Node node = cluster.nodes.get(0);
    private Database database = (Database) node.model.api();
    private long index = 10;

    /** The keys that were written at each revision. */
    private final TreeMap<Long, List<Key>> written = new TreeMap<>();

    private final List<Checked> open = new ArrayList<>();
    private final List<Checked> closed = new ArrayList<>();

    /** A listener that fails the test as soon as it misses an event in its range or receives an event twice. */
    private final class Checked implements WatchListener {
        final Watch watch;
        long told;
        int calls;
        /** One registration for each version of the database bundle that this listener was registered with. */
        final List<Registration> registrations = new ArrayList<>();

        Checked(Watch watch) {
            this.watch = watch;
        }

        Checked open() {
            register();
            told = watch.notifiedRevision();
            open.add(this);
            return this;
        }

        void register() {
            registrations.add(database.watch(watch, this));
        }

        @Override
        public void changed(long revision, List<RowEvent> events) {
            assertTrue(open.contains(this) && revision > told, this + " at " + revision);
            missesNothingUpTo(revision - 1);
            assertEquals(
                    inRange(written.get(revision)),
                    events.stream().map(RowEvent::key).toList(),
                    this + " at " + revision);
            told = revision;
            calls++;
            assertEquals(told, watch.notifiedRevision());
        }

        @Override
        public void compacted(long after, long to) {
            assertTrue(open.contains(this), this + " is closed");
            if (to > after) {
                missesNothingUpTo(after);
            }
            told = to;
            assertEquals(told, watch.notifiedRevision());
        }

        void missesNothingUpTo(long revision) {
            written.subMap(told, false, Math.max(told, revision), true)
                    .forEach((missed, keys) -> assertEquals(List.of(), inRange(keys), this + " misses " + missed));
        }

        private List<Key> inRange(List<Key> keys) {
            return keys.stream().filter(watch.range()::contains).toList();
        }

        @Override
        public String toString() {
            return "watch of " + watch.range() + ", told up to " + told;
        }
    }

    /** A listener that runs the same action for every write. */
    private record Reaction(Runnable then) implements WatchListener {
        @Override
        public void changed(long revision, List<RowEvent> events) {
            then.run();
        }

        @Override
        public void compacted(long after, long to) {}
    }

    @BeforeEach
    void create_table() {
        apply(RequestCodec.create("t", 1 << 20));
    }

    private long apply(ByteBuffer request) {
        node.machine.apply(new OrderedEntry(++index, node.member, false, request));
        return index;
    }

    private long put(String... keys) {
        Transaction.Builder all = Transaction.builder();
        List<Key> sorted = List.of(keys).stream().sorted().map(Key::of).toList();
        sorted.forEach(key -> all.put("t", key, new byte[1]));
        written.put(index + 1, sorted);
        return apply(RequestCodec.transaction(RequestCodec.TRANSACTION, all.build(), 0));
    }

    @Test
    void write_does_no_work_for_watches_on_other_keys() {
        int[] calls = new int[20_000];
        List<Watch> watches = IntStream.range(0, calls.length)
                .mapToObj(i -> Watch.of("t", KeyRange.only(Key.of("k" + i))))
                .toList();
        IntStream.range(0, calls.length).forEach(i -> database.watch(watches.get(i), new Reaction(() -> calls[i]++)));
        node.settle();
        long bytes = 0;
        for (int i = 0; i < 1_000; i++) {
            long revision = put("k" + i, "other");
            assertEquals(1, node.callbacks().size(), "callbacks");
            long before = allocatedBytes();
            node.settle();
            bytes += allocatedBytes() - before;
            assertEquals(1, calls[i]);
            assertEquals(
                    revision, watches.get(calls.length - 1).notifiedRevision(), "told to one that was not touched");
        }
        assertEquals(1_000, IntStream.of(calls).sum());
        // Copying the list of all watches would allocate 80,000 bytes per write.
        assertTrue(bytes < 1_000 * 20_000, bytes + " bytes for 1,000 writes");
    }

    /** A listener that records its notifications. */
    private record Noted(List<String> heard) implements WatchListener {
        @Override
        public void changed(long revision, List<RowEvent> events) {
            heard.add("changed " + revision);
        }

        @Override
        public void compacted(long after, long to) {
            heard.add("compacted " + after + " " + to);
        }
    }

    @Test
    void watch_that_was_up_to_date_loses_no_events_to_a_compaction() {
        Noted noted = new Noted(new ArrayList<>());
        database.watch(Watch.of("t", KeyRange.all()), noted);
        node.settle();

        long first = put("a");
        long second = put("a");
        apply(RequestCodec.compact(second));
        node.settle();
        long third = put("b");

        assertEquals(List.of("changed " + first, "changed " + second), noted.heard());
        assertEquals(second, database.oldestRevision());
        assertEquals(1, database.statistics().number("database.history.writes"), "only " + third + " is left");
    }

    @Test
    void watch_from_before_the_compacted_revision_reports_no_gap_if_it_misses_no_write() {
        long dropped = put("a");
        index += 5;
        long kept = put("a");
        apply(RequestCodec.compact(kept - 1));
        Noted noted = new Noted(new ArrayList<>());

        database.watch(Watch.from(dropped + 1, "t", KeyRange.all()), noted);
        node.settle();
        database.watch(Watch.from(dropped, "t", KeyRange.all()), noted);
        node.settle();

        assertEquals(
                List.of("changed " + kept, "compacted " + (dropped - 1) + " " + (kept - 1), "changed " + kept),
                noted.heard());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void watch_reports_a_gap_when_the_member_adopts_the_state_of_another_timeline(int writes) throws IOException {
        Noted noted = new Noted(new ArrayList<>());
        database.watch(Watch.of("t", KeyRange.all()), noted);
        Cluster.Node other = new Cluster(1).nodes.get(0);
        other.restore(node.save());
        long fork = index;
        put("a");
        enterSide(2);
        put("a");
        node.settle();
        for (int i = 1; i <= writes; i++) {
            ByteBuffer put = RequestCodec.put("t", Key.of("b"), new byte[1]);
            other.machine.apply(new OrderedEntry(fork + i, other.member, false, put));
        }

        node.restore(other.save());
        enterSide(3);
        node.settle();
        database.watch(Watch.from(fork + 1, "t", KeyRange.all()), noted);
        index = fork + writes;
        String next = "changed " + put("c");
        node.settle();

        String to = " " + (fork + writes);
        assertEquals(
                List.of(
                        "changed " + (fork + 1),
                        "changed " + (fork + 2),
                        "compacted " + (fork + 2) + to,
                        "compacted " + fork + to,
                        next,
                        next),
                noted.heard);
    }

    /**
     * Installs a view on the given timeline, which simulates one side of a partition. Both sides use the same revision
     * numbers.
     */
    private void enterSide(long timeline) {
        node.machine.viewChanged(
                new View(timeline, timeline, index, View.Policy.LAST_SURVIVOR, List.of(), 1, List.of(node.member)));
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getThreadAllocatedBytes(Thread.currentThread().getId());
    }

    @Test
    void exception_in_a_listener_loses_no_events_for_that_listener_or_any_other() {
        List<String> heard = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            database.watch(Watch.of("t", KeyRange.all()), new Reaction(() -> {
                heard.add(name);
                throw new AssertionError(name);
            }));
        }
        put("k");
        put("k");
        for (String name : List.of("a", "b", "a", "b")) {
            assertEquals(name, assertThrows(AssertionError.class, node::settle).getMessage());
        }
        node.settle();
        assertEquals(List.of("a", "b", "a", "b"), heard);
    }

    @Test
    void listener_can_close_its_own_watch_and_other_watches() {
        List<Registration> all = new ArrayList<>();
        List<String> heard = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            all.add(database.watch(Watch.of("t", KeyRange.all()), new Reaction(() -> {
                heard.add(name);
                all.forEach(Registration::close);
            })));
        }
        put("k");
        put("k");
        node.settle();
        assertEquals(List.of("a"), heard);
        assertEquals(0, database.statistics().number("database.watches"));
    }

    @Test
    void watch_that_catches_up_on_many_old_events_does_not_starve_other_callbacks() {
        IntStream.range(0, 2_000).forEach(i -> put("k"));
        Checked late = new Checked(Watch.from(1, "t", KeyRange.all())).open();
        List<Integer> calls = new ArrayList<>();
        node.callback(() -> calls.add(late.calls));
        node.settle();
        assertTrue(calls.get(0) < 1_000, calls + " calls came first");
        assertEquals(2_000, late.calls);
    }

    static LongStream seeds() {
        return Seeds.fixed(10);
    }

    /**
     * Runs a random mix of events: callbacks lag behind, watches start at any revision and are closed, the history is
     * compacted, the member returns to an earlier state, and the bundle is updated.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void each_watch_receives_every_event_in_its_range_once_and_in_order(long seed) throws IOException {
        SeededRandom random = new SeededRandom(seed);
        for (int step = 0; step < 2_000; step++) {
            switch (random.below(100)) {
                case 0 -> apply(RequestCodec.compact(index - random.below(30)));
                case 1 -> updateBundle();
                case 2 -> returnToEarlierState(random.below(20));
                case 3, 4, 5, 6 -> new Checked(anyWatch(random)).open();
                case 7, 8, 9 -> close(random);
                default -> {
                    if (random.chance(0.5)) {
                        put(key(random), "k" + random.below(9) + "x");
                    } else if (!node.callbacks().isEmpty()) {
                        node.callbacks().remove(0).run();
                    }
                }
            }
        }
        node.settle();
        open.forEach(watch -> watch.missesNothingUpTo(index));
        closed.forEach(watch -> watch.missesNothingUpTo(watch.watch.notifiedRevision()));
        assertTrue(open.stream().mapToInt(watch -> watch.calls).sum() > 0);
    }

    private static String key(SeededRandom random) {
        return "k" + random.below(9);
    }

    private Watch anyWatch(SeededRandom random) {
        Key first = Key.of(key(random));
        KeyRange range = switch (random.below(4)) {
            case 0 -> KeyRange.only(first);
            case 1 -> KeyRange.prefix(first);
            case 2 -> KeyRange.from(first);
            default -> KeyRange.of(first, Key.of("k9"));
        };
        return random.chance(0.5)
                ? Watch.of("t", range)
                : Watch.from(Math.max(1, index - random.below(600)), "t", range);
    }

    private void close(SeededRandom random) {
        if (!open.isEmpty()) {
            Checked gone = open.remove(random.below(open.size()));
            gone.registrations.forEach(Registration::close);
            // A higher revision means that the watch has not yet been notified that the member returned to an earlier
            // state.
            if (gone.watch.notifiedRevision() <= index) {
                closed.add(gone);
            }
        }
    }

    /**
     * Updates the bundle as the host does: the same watches are registered with the new version while callbacks of the
     * old version are still queued.
     */
    private void updateBundle() throws IOException {
        byte[] state = node.save();
        DatabaseModel next = new DatabaseModel(node.group(), 8, new HeapLimit(Cluster.HEAP_BYTES));
        database = (Database) next.api();
        open.forEach(Checked::register);
        node.machine = (DatabaseStateMachine) next.machine(node);
        node.restore(state);
        node.machine.viewChanged(node.entered());
    }

    private void returnToEarlierState(int writes) throws IOException {
        node.settle();
        byte[] state = node.save();
        long before = index;
        for (int i = 0; i < writes; i++) {
            put("k" + i % 9);
        }
        node.settle();
        node.restore(state);
        node.save();
        index = before;
        written.tailMap(before, false).clear();
        closed.clear();
    }
}
