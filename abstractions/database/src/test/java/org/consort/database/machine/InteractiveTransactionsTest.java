package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests interactive transactions that are slow, wait for a long time, or are cancelled. To simulate the passing of
 * time, the transaction body itself advances the cluster's clock.
 */
class InteractiveTransactionsTest {

    private static final Key X = Key.of("x");
    private static final LockRequest LOCK = LockRequest.exclusive("t", X);

    private final Cluster cluster = new Cluster(2);
    private final Database a = cluster.at(0);
    private final Database b = cluster.at(1);
    private int runs;

    @BeforeEach
    void table() {
        cluster.settled(a.create("t"));
    }

    private CompletableFuture<Outcome<Integer>> update(IntConsumer duringRun) {
        return Outcome.of(a.transact(session -> {
            session.get("t", X);
            duringRun.accept(++runs);
            session.put("t", X, new byte[1]);
            return runs;
        }));
    }

    private void overwrite() {
        cluster.settled(b.put("t", X, new byte[2]));
    }

    @Test
    void transaction_whose_row_reservation_has_expired_commits_only_if_its_rows_are_unchanged() {
        var slow = update(run -> {
            cluster.tick(100);
            if (run <= 2) {
                overwrite();
            }
        });

        assertEquals(3, cluster.settled(slow).orThrow());
    }

    @Test
    void conflicting_transactions_are_retried_only_once_even_if_they_queue_for_several_seconds() {
        var all = IntStream.range(0, 10)
                .mapToObj(i -> update(run -> cluster.tick(run > 10 ? 5 : 0)))
                .toList();

        all.forEach(one -> cluster.settled(one).orThrow());
        assertEquals(19, runs);
    }

    @Test
    void queued_transactions_fail_when_their_table_is_dropped() {
        IntConsumer drop = run -> {
            if (run == 5) {
                cluster.settled(b.drop("t"));
            }
        };
        var all = IntStream.range(0, 4).mapToObj(i -> update(drop)).toList();

        assertEquals(
                1, all.stream().map(cluster::settled).filter(Outcome::isDone).count());
    }

    @Test
    void a_cancelled_transaction_leaves_the_queue_and_does_not_run() {
        LockHandle held = cluster.settled(b.lock(LOCK));
        var waiting = Outcome.of(a.transact(LOCK, session -> ++runs));
        cluster.settle();

        waiting.cancel(false);
        update(run -> {}).cancel(false);
        cluster.settle();

        assertEquals(1, cluster.settled(a.locks()).size());
        cluster.settled(b.unlock(held));
        assertEquals(0, runs);
    }

    @Test
    void transaction_cancelled_while_running_writes_nothing_and_releases_its_locks() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        var running = Outcome.of(a.transact(LOCK, session -> {
            session.put("t", X, new byte[1]);
            return started.complete(true);
        }));

        assertTrue(cluster.settled(started.thenApply(running::cancel)));
        assertEquals(Optional.empty(), a.get("t", X));
        assertEquals(List.of(), cluster.settled(a.locks()));
    }

    @Test
    void fast_transaction_waits_for_a_slow_transaction_that_has_reserved_the_row() {
        List<CompletableFuture<Outcome<Boolean>>> fast = new ArrayList<>();
        var slow = update(run -> {
            fast.add(write(X));
            cluster.settle();
        });

        assertEquals(2, cluster.settled(slow).orThrow());
        fast.forEach(one -> cluster.settled(one).orThrow());
        assertEquals(2, a.get("t", X).orElseThrow().value().remaining());
    }

    /** Kotlin and Scala code can throw a plain {@code Throwable}. */
    @Test
    void transaction_whose_body_throws_a_plain_throwable_is_aborted_and_releases_its_locks() {
        var failing = Outcome.of(a.transact(LOCK, session -> throwUnchecked(new Throwable("planted"))));

        assertEquals(
                Optional.of(DatabaseError.BODY_FAILED), cluster.settled(failing).rejection());
        assertEquals(List.of(), cluster.settled(a.locks()));
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> Object throwUnchecked(Throwable any) throws T {
        throw (T) any;
    }

    @Test
    void transaction_that_conflicts_with_plain_writes_passes_its_row_reservation_to_the_next_waiter() {
        List<CompletableFuture<Outcome<Boolean>>> waiting = new ArrayList<>();
        var losing = update(run -> {
            if (run == 2) {
                waiting.add(write(X));
            } else if (run == 3) {
                cluster.settled(waiting.get(0)).orThrow();
                return;
            }
            overwrite();
        });

        assertEquals(3, cluster.settled(losing).orThrow());
    }

    @Test
    void retry_of_a_transaction_with_too_many_rows_to_lock_does_not_block_other_rows() {
        var large = Outcome.of(a.transact(session -> {
            session.get("t", X);
            IntStream.range(0, LockRequest.MAX_SCOPES).forEach(i -> session.get("t", Key.of("row" + i)));
            if (++runs == 1) {
                overwrite();
            } else {
                cluster.settled(write(Key.of("other"))).orThrow();
            }
            session.put("t", X, new byte[1]);
            return runs;
        }));

        assertEquals(2, cluster.settled(large).orThrow());
    }

    private CompletableFuture<Outcome<Boolean>> write(Key key) {
        return Outcome.of(b.transact(session -> {
            boolean exists = session.get("t", key).isPresent();
            session.put("t", key, new byte[2]);
            return exists;
        }));
    }
}
