package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.NotExecutedException;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopAndRestartTest {

    @RegisterExtension
    final ConsortExtension consort =
            ConsortExtension.withMembers(2).settings(settings -> settings.with("leave.grace.ms", "3000"));

    @Test
    void leader_task_can_finish_its_last_write_before_its_node_leaves() throws InterruptedException {
        Group group = consort.group("a");
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        LeaderElection.of(group, "e").run(grant -> {
            try {
                events.add("a leads");
                new CountDownLatch(1).await();
            } finally {
                DistributedMap.of(group, "m", String.class, String.class)
                        .fencedBy(grant)
                        .put("last", "step");
                events.add("a stops");
            }
        });
        assertEquals("a leads", Caller.next(events));
        LeaderElection.of(consort.group("b"), "e").run(grant -> events.add("b leads"));

        consort.stop("a");

        assertEquals(List.of("a stops", "b leads"), List.of(Caller.next(events), Caller.next(events)));
    }

    @Test
    void leaving_node_rejects_new_lock_requests_and_notifies_a_holder_before_releasing_its_lock() {
        Group group = consort.group("a");
        DistributedLock lock = DistributedLock.of(group, "x");
        lock.lock();
        CompletableFuture<Boolean> wasFreeAtLoss = new CompletableFuture<>();
        lock.grant()
                .onLost(why -> wasFreeAtLoss.complete(
                        DistributedLock.of(consort.group("b"), "x").tryLock()));

        CompletableFuture<Void> left = group.leave();

        assertThrows(NotExecutedException.class, DistributedLock.of(group, "y")::lock);
        assertFalse(wasFreeAtLoss.join());
        left.join();
        assertThrows(LockLostException.class, lock::unlock);
    }

    @Test
    void tokens_and_ids_keep_rising_when_the_group_is_bootstrapped_again() {
        IntStream.range(0, 20).forEach(i -> nextToken());
        long token = nextToken();
        long id = IdGenerator.of(consort.group("a"), "n").next();
        consort.stop("b");
        consort.stop("a");
        consort.start("a");
        consort.start("b");

        assertTrue(nextToken() > token);
        assertTrue(IdGenerator.of(consort.group("a"), "n").next() > id);
    }

    private long nextToken() {
        DistributedLock lock = DistributedLock.of(consort.group("a"), "x");
        lock.lock();
        long token = lock.fencingToken();
        lock.unlock();
        return token;
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "there is no SIGTERM")
    void sigterm_causes_a_graceful_leave_unless_the_shutdown_hook_is_disabled(boolean hasHook, @TempDir Path data)
            throws Exception {
        Path output = data.resolve("output");
        List<String> options = List.of("-XX:TieredStopAtLevel=1", "-Dconsort.data=" + data);
        try (NodeProcess child =
                Program.java(options, Leader.class, hasHook).outputTo(output).start()) {
            Await.until("it leads", () -> Files.readAllLines(output).contains("leads"), () -> Files.readString(output));
            child.stop();
        }

        assertEquals(
                hasHook ? List.of("stops while ACTIVE") : List.of(),
                Files.readAllLines(output).stream()
                        .filter(line -> line.startsWith("stops"))
                        .toList());
    }

    static final class Leader {

        private Leader() {}

        public static void main(String[] arguments) throws IOException {
            Group group = Node.start(NodeSettings.named("n")
                            .shutdownHook(Boolean.parseBoolean(arguments[0]))
                            .with("tcp", "port", "0"))
                    .join(GroupSettings.named("g"));
            LeaderElection.of(group, "e").run(grant -> {
                try {
                    System.out.println("leads");
                    new CountDownLatch(1).await();
                } finally {
                    System.out.println("stops while " + group.state());
                }
            });
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
