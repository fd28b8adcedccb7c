package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.Receipt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests linearizable reads in the host, over a protocol that does not support read points. The host then orders a log
 * entry for the read instead.
 */
class ReadPointTest extends Scenarios {

    @BeforeEach
    void removeReadPoints() {
        cluster.extraProtocols = List.of(new AlteredProtocol(
                protocol,
                cluster.factory(),
                method -> method.equals("readIndex") ? Optional.of(false) : Optional.empty()));
    }

    private <T> Outcome<T> await(CompletableFuture<Outcome<T>> outcome) {
        cluster.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    @Test
    void member_has_all_acknowledged_writes_once_its_read_point_completes() {
        cluster.startAll("a", "b", "c");
        for (int i = 0; i < 20; i++) {
            Outcome<ByteBuffer> written = await(cluster.history("a").add("x" + i));
            Outcome<Receipt> read = await(Outcome.of(cluster.group("c").readPoint()));
            Outcome.Done<?> upTo = assertInstanceOf(Outcome.Done.class, read);
            assertTrue(
                    upTo.receipt().compareTo(((Outcome.Done<?>) written).receipt()) >= 0, upTo + " after " + written);
            assertTrue(cluster.history("c").entries.contains("x" + i));
        }
    }

    @Test
    void concurrent_reads_share_one_read_point_request() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<Receipt>>> reads = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            reads.add(Outcome.of(cluster.group("b").readPoint()));
        }
        cluster.await("outcomes", () -> reads.stream().allMatch(CompletableFuture::isDone));
        assertTrue(reads.stream().allMatch(read -> read.join() instanceof Outcome.Done));
        assertEquals(1, cluster.group("b").statistics().number("reads.asked"));
    }

    @Test
    void reads_beyond_the_concurrency_limit_are_rejected_as_busy() {
        cluster.startAll("a", "b", "c");
        List<CompletableFuture<Outcome<Receipt>>> reads = new ArrayList<>();
        for (int i = 0; i < (1 << 16) + 10; i++) {
            reads.add(Outcome.of(cluster.group("b").readPoint()));
        }
        cluster.await("the last outcome", reads.get(reads.size() - 1)::isDone);
        assertEquals(
                10,
                reads.stream()
                        .filter(read -> read.isDone() && isRejected(read.join(), Reason.BUSY))
                        .count());
    }

    @Test
    void read_before_joining_or_after_leaving_is_rejected_as_not_a_member() {
        Group early = cluster.start("b");
        assertTrue(isRejected(await(Outcome.of(early.readPoint())), Reason.NOT_A_MEMBER));
        cluster.start("a");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        CompletableFuture<Void> left = cluster.group("b").leave();
        cluster.await("b to leave", left::isDone);
        assertTrue(isRejected(await(Outcome.of(cluster.group("b").readPoint())), Reason.NOT_A_MEMBER));
    }

    @Test
    void read_at_a_partitioned_member_times_out_as_blocked() {
        cluster.settings = cluster.settings.with("read.timeout.ms", "500");
        cluster.startAll("a", "b", "c");
        cluster.cutBoth("a", "b");
        cluster.cutBoth("b", "c");
        Outcome<Receipt> read = await(Outcome.of(cluster.group("b").readPoint()));
        assertTrue(isRejected(read, Reason.BLOCKED), read.toString());
    }

    @Test
    void read_point_callback_of_a_model_sees_all_acknowledged_writes() {
        cluster.startAll("a", "b", "c");
        await(cluster.history("a").add("x"));
        List<String> seen = new ArrayList<>();
        HistoryModel model = cluster.history("c");
        model.context.readPoint(outcome -> {
            assertInstanceOf(Outcome.Done.class, outcome);
            seen.addAll(model.entries);
        });
        cluster.await("the read", () -> !seen.isEmpty());
        assertEquals(List.of("x"), seen);
    }

    private static boolean isRejected(Outcome<Receipt> outcome, Reason reason) {
        return outcome instanceof Outcome.NotExecuted<?> rejected && rejected.reason() == reason;
    }
}
