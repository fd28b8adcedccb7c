package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Messenger;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests direct messages and collective operations with real threads and sockets, while an encrypted group switches
 * between transports.
 */
@Tag("full")
class MessagingTest {

    private static final int THREADS = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean isDone;

    @AfterEach
    void stopAll() {
        threads.shutdownNow();
        nodes.forEach(Node::close);
    }

    @Test
    @Tag("soak")
    void no_direct_message_is_lost_or_reordered_while_an_encrypted_group_switches_transports() throws Exception {
        List<Group> groups = start();
        List<Future<?>> workers = new ArrayList<>();
        for (Group group : groups) {
            for (int i = 0; i < THREADS; i++) {
                String subject = group.self().name() + i;
                groups.forEach(receiver -> count(receiver.subject(subject)));
                workers.add(threads.submit(() -> sendAndAsk(group, subject)));
            }
            workers.add(threads.submit(() -> reduce(group)));
        }
        for (String transport : List.of("aeron", "tcp", "aeron", "tcp")) {
            groups.get(0)
                    .admin()
                    .changeStack(ProtocolStack.of("ring").over(transport))
                    .get();
            long before = rounds.get();
            Await.until(
                    "progress over " + transport,
                    () -> rounds.get() > before + 10 || workers.stream().anyMatch(Future::isDone));
        }
        isDone = true;
        for (Future<?> worker : workers) {
            worker.get();
        }
    }

    private List<Group> start() throws Exception {
        Path secrets = Files.writeString(folder.resolve("secrets"), "test = known to all members of this test");
        Files.setPosixFilePermissions(secrets, PosixFilePermissions.fromString("rw-------"));
        GroupSettings settings = GroupSettings.named("messaging")
                .with("security", "encrypted")
                .with("security.secrets", secrets.toString())
                .with("suspicion.timeout.ms", "20000");
        List<Group> groups = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            nodes.add(
                    Node.start(NodeSettings.named(name).with("tcp", "port", "0").with("aeron", "port", "0")));
            Group group =
                    nodes.get(groups.size()).join(settings.with("direct.inline", String.valueOf(name.equals("c"))));
            groups.add(group);
            settings = settings.seeds(group.joined().join().oldest().addresses().get("tcp"));
        }
        Await.until(
                "one view", () -> groups.stream().allMatch(group -> group.view().size() == 3));
        return groups;
    }

    /**
     * Registers a receiver that checks that the messages are numbered consecutively, and that echoes the payload of
     * each request.
     */
    private static void count(Messenger messenger) {
        AtomicInteger next = new AtomicInteger();
        messenger.registerReceiver(message -> {
            assertEquals(next.getAndIncrement(), message.payload().getInt());
            message.reply(message.payload());
        });
    }

    private void sendAndAsk(Group group, String subject) {
        Random random = new Random(subject.hashCode());
        Messenger messenger = group.subject(subject);
        for (int number = 0; !isDone; number++) {
            List<CompletableFuture<Void>> sent = new ArrayList<>();
            for (int left = random.nextInt(20); left > 0; left--) {
                ByteBuffer payload =
                        ByteBuffer.allocate(4 + random.nextInt(20_000)).putInt(0, number++);
                group.view()
                        .members()
                        .forEach(member -> sent.add(messenger.to(member).send(payload)));
            }
            byte[] bytes = new byte[4 + random.nextInt(300_000)];
            random.nextBytes(bytes);
            ByteBuffer request = ByteBuffer.wrap(bytes).putInt(0, number);
            messenger.askAll(request, TIMEOUT).join().values().forEach(reply -> assertEquals(request, reply.orThrow()));
            sent.forEach(CompletableFuture::join);
        }
    }

    private void reduce(Group group) {
        try (Communicator world =
                group.get(Collectives.class).join("sum", 3, FailureMode.ABORT).join()) {
            int[] sum;
            do {
                int[] own = IntStream.range(0, 100_000).toArray();
                own[0] = isDone ? 1 : 0;
                sum = world.allReduce(own, Reduction.SUM).join();
                assertEquals(3 * 99_999, sum[99_999]);
                rounds.incrementAndGet();
            } while (sum[0] == 0);
        }
    }
}
