package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Message;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a group migrates from one transport to another under load. Each node has two TCP transports, and uses real
 * sockets and threads.
 */
@Timeout(120)
@Tag("full")
class TransportMigrationTest {

    private static final int SWITCHES = 20;
    private static final int OUTSTANDING = 64;

    private final List<Node> nodes = new ArrayList<>();
    private final List<RecordingListener> heard = new ArrayList<>();

    /**
     * Records the messages that one member delivered, as MEMBER:NUMBER, and the time between consecutive deliveries.
     */
    private static final class RecordingListener implements GroupListener {
        final List<String> texts = Collections.synchronizedList(new ArrayList<>());
        final List<Long> gapNanos = Collections.synchronizedList(new ArrayList<>());
        private long last = System.nanoTime();

        @Override
        public void onMessage(Message message) {
            long now = System.nanoTime();
            gapNanos.add(now - last);
            last = now;
            ByteBuffer bytes = message.payload().duplicate();
            bytes.order(java.nio.ByteOrder.BIG_ENDIAN);
            texts.add(message.sender().name() + ":" + bytes.getInt());
        }
    }

    private Group start(String name, String... seeds) {
        Node node = Node.start(NodeSettings.named(name)
                .with("tcp", "port", "0")
                .with("fast", "type", "tcp")
                .with("fast", "port", "0")
                .with("fast", "loops", "1")
                .with("fast", "bind", "127.0.0.2"));
        nodes.add(node);
        Group group = node.join(GroupSettings.named("moving").seeds(seeds).with("bootstrap", "always"));
        RecordingListener listener = new RecordingListener();
        heard.add(listener);
        group.listen(listener);
        return group;
    }

    private List<Group> three() throws Exception {
        List<Group> groups = new ArrayList<>();
        Group first = start("a");
        first.joined().get(30, TimeUnit.SECONDS);
        String seed = first.view().member("a").orElseThrow().addresses().get("tcp");
        groups.add(first);
        groups.add(start("b", seed));
        groups.add(start("c", seed));
        Await.until(
                "one view",
                () -> groups.stream()
                        .allMatch(
                                g -> g.state() == Group.State.ACTIVE && g.view().size() == 3));
        return groups;
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    @Test
    void twenty_transport_changes_under_load_deliver_every_message_exactly_once() throws Exception {
        List<Group> groups = three();
        AtomicBoolean over = new AtomicBoolean();
        List<Thread> talkers = new ArrayList<>();
        List<Integer> said = Collections.synchronizedList(new ArrayList<>());
        for (Group group : groups) {
            Thread talker = new Thread(() -> said.add(submitLoad(group, over)));
            talkers.add(talker);
            talker.start();
        }
        for (int i = 0; i < SWITCHES; i++) {
            ProtocolStack to = ProtocolStack.of("ring").over(i % 2 == 0 ? "fast" : "tcp");
            Outcome<StackChangeResult> outcome =
                    Outcome.of(groups.get(i % 3).admin().changeStack(to)).get(30, TimeUnit.SECONDS);
            assertInstanceOf(Outcome.Done.class, outcome, outcome.toString());
            Await.until(
                    "all over " + to,
                    () -> groups.stream().allMatch(g -> g.stack().equals(to)));
        }
        over.set(true);
        for (Thread talker : talkers) {
            talker.join();
        }
        int all = said.stream().mapToInt(Integer::intValue).sum();
        Await.until("all messages", () -> heard.stream().allMatch(h -> h.texts.size() >= all));
        List<String> log = List.copyOf(heard.get(0).texts);
        assertEquals(all, log.size());
        assertEquals(all, log.stream().distinct().count());
        for (RecordingListener other : heard) {
            assertEquals(log, List.copyOf(other.texts));
        }
        for (Group group : groups) {
            assertEquals(3, group.view().size());
            assertEquals(0, group.statistics().number("rejoins"), "nobody fell out: " + group.statistics());
        }
        report(all);
    }

    private void report(int all) {
        List<Long> gaps = new ArrayList<>();
        heard.forEach(h -> gaps.addAll(h.gapNanos));
        Collections.sort(gaps);
        System.out.printf(
                "%d messages, %d moves; delivery gaps: p99.9 %.1f ms, the %d longest from %.1f ms to %.1f ms%n",
                all,
                SWITCHES,
                gaps.get((int) (gaps.size() * 0.999)) / 1e6,
                3 * SWITCHES,
                gaps.get(gaps.size() - 3 * SWITCHES) / 1e6,
                gaps.get(gaps.size() - 1) / 1e6);
    }

    /**
     * Submits messages until told to stop, keeping several in flight. Asserts that every message is acknowledged, and
     * returns their number.
     */
    private static int submitLoad(Group group, AtomicBoolean over) {
        ArrayDeque<CompletableFuture<Outcome<Receipt>>> open = new ArrayDeque<>();
        int number = 0;
        while (!over.get() || !open.isEmpty()) {
            if (!over.get() && open.size() < OUTSTANDING) {
                open.add(Outcome.of(group.submit(ByteBuffer.allocate(1024).putInt(0, number++))));
            } else {
                assertInstanceOf(Outcome.Done.class, open.remove().join());
            }
        }
        return number;
    }

    @Test
    void joiner_with_a_seed_on_the_old_transport_joins_after_a_transport_change() throws Exception {
        List<Group> groups = three();
        String seed = groups.get(0).view().member("a").orElseThrow().addresses().get("tcp");
        ProtocolStack to = ProtocolStack.of("ring").over("fast");
        assertInstanceOf(
                Outcome.Done.class,
                Outcome.of(groups.get(1).admin().changeStack(to)).get(30, TimeUnit.SECONDS));
        Group d = start("d", seed);
        d.joined().get(30, TimeUnit.SECONDS);
        assertEquals(to, d.stack());
        assertEquals(
                List.of("fast"),
                List.copyOf(d.view().member("d").orElseThrow().addresses().keySet()));
    }
}
