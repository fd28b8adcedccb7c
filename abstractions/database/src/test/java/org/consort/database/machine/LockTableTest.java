package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.models.Responses;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LockTableTest {

    private static final Key X = Key.of("x");
    private static final Key Y = Key.of("y");

    private final Cluster cluster = new Cluster(3);
    private final Database a = cluster.at(0);
    private final Database b = cluster.at(1);
    private final Database c = cluster.at(2);

    @BeforeEach
    void table() {
        cluster.settled(a.create("t"));
    }

    @Test
    void waiters_for_an_exclusive_lock_are_granted_in_log_order() {
        LockHandle first = lock(a, LockRequest.exclusive("t", X));
        CompletableFuture<Outcome<LockHandle>> second = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        CompletableFuture<Outcome<LockHandle>> third = Outcome.of(c.lock(LockRequest.exclusive("t", KeyRange.all())));
        cluster.settle();
        assertFalse(second.isDone() || third.isDone());
        cluster.settled(a.unlock(first));
        assertTrue(second.isDone() && !third.isDone());
        LockHandle next = second.join().orThrow();
        assertTrue(next.token().compareTo(first.token()) > 0, "the later token is not greater");
        cluster.settled(b.unlock(next));
        assertTrue(third.join().isDone());
    }

    @Test
    void shared_locks_coexist_and_do_not_overtake_a_waiting_exclusive_request() {
        LockHandle one = lock(a, LockRequest.shared("t", X));
        LockHandle two = lock(b, LockRequest.shared("t", KeyRange.of("a", "z")));
        CompletableFuture<Outcome<LockHandle>> writer = Outcome.of(c.lock(LockRequest.exclusive("t", X)));
        CompletableFuture<Outcome<LockHandle>> late = Outcome.of(a.lock(LockRequest.shared("t", X)));
        cluster.settle();
        assertFalse(writer.isDone() || late.isDone());
        cluster.settled(a.unlock(one));
        cluster.settled(b.unlock(two));
        assertTrue(writer.isDone() && !late.isDone());
    }

    @Test
    void request_for_several_locks_is_granted_atomically() {
        LockHandle y = lock(a, LockRequest.exclusive("t", Y));
        CompletableFuture<Outcome<LockHandle>> both =
                Outcome.of(b.lock(LockRequest.exclusive("t", X).and(LockRequest.exclusive("t", Y))));
        cluster.settle();
        assertFalse(both.isDone());
        assertTrue(cluster.settled(Outcome.of(a.put("t", X, new byte[1]))).isDone(), "a waiting request locks nothing");
        cluster.settled(a.unlock(y));
        assertTrue(both.join().isDone());
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(a.put("t", X, new byte[1]))).rejection());
    }

    @Test
    void only_the_owner_of_an_exclusive_lock_can_write_the_locked_row() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X).and(LockRequest.shared("t", Y)));
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(b.put("t", X, new byte[1]))).rejection());
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(b.delete("t", Y))).rejection());
        assertTrue(under(a, grant, X).isDone());
        assertEquals(Optional.of(DatabaseError.NOT_COVERED), under(a, grant, Y).rejection());
        assertEquals(Optional.of(DatabaseError.STALE_TOKEN), under(b, grant, X).rejection());
    }

    @Test
    void write_ordered_after_the_unlock_is_rejected_with_a_stale_token() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X));
        // The unlock and the write are submitted concurrently, so their order in the log decides the outcome.
        var unlocked = Outcome.of(a.unlock(grant));
        var late = Outcome.of(a.submit(
                Transaction.builder().put("t", X, new byte[1]).withLock(grant).build()));
        cluster.settle();
        assertTrue(unlocked.join().isDone());
        assertEquals(Optional.of(DatabaseError.STALE_TOKEN), late.join().rejection());
        assertEquals(Optional.empty(), a.get("t", X));
    }

    @Test
    void write_to_another_row_fenced_by_a_lock_succeeds_from_any_member_only_until_the_unlock() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X));
        Key other = Key.of("other");
        Transaction fenced =
                Transaction.builder().ifHeld(grant).add("t", other, 1).build();
        assertTrue(cluster.settled(Outcome.of(b.submit(fenced))).isDone());

        cluster.settled(a.unlock(grant));
        lock(a, LockRequest.exclusive("t", X));

        assertTrue(cluster.settled(Outcome.of(b.submit(fenced))).isRejected(DatabaseError.STALE_TOKEN));
        assertEquals(1, a.get("t", other).orElseThrow().number());
    }

    @Test
    void lock_lease_expires_in_log_time_and_makes_its_fencing_token_stale() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X).lease(Duration.ofMillis(300)));
        CompletableFuture<Outcome<LockHandle>> next = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        cluster.tick(3);
        assertFalse(next.isDone());
        cluster.settled(a.renew(grant, Duration.ofMillis(300)));
        cluster.tick(4);
        assertFalse(next.isDone(), "the lease was renewed");
        cluster.tick(1);
        assertTrue(next.join().isDone());
        assertEquals(Optional.of(DatabaseError.STALE_TOKEN), under(a, grant, X).rejection());
        assertTrue(under(b, next.join().orThrow(), X).isDone());
    }

    @Test
    void request_for_a_held_lock_is_rejected_when_its_timeout_is_zero_or_expires() {
        lock(a, LockRequest.exclusive("t", X));
        var now = cluster.settled(Outcome.of(b.lock(LockRequest.shared("t", X).timeout(Duration.ZERO))));
        assertEquals(Optional.of(DatabaseError.LOCKED), now.rejection());
        var soon = Outcome.of(b.lock(LockRequest.shared("t", X).timeout(Duration.ofMillis(100))));
        cluster.tick(4);
        assertEquals(Optional.of(DatabaseError.TIMED_OUT), soon.join().rejection());
    }

    @Test
    void lock_goes_to_the_next_waiter_if_the_caller_has_abandoned_its_request() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X));
        CompletableFuture<Outcome<LockHandle>> cancelled = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        cluster.settle();
        cancelled.cancel(false);
        // This caller abandons its request before the request is in the log.
        Outcome.of(b.lock(LockRequest.exclusive("t", X))).completeExceptionally(new TimeoutException());
        cluster.settle();
        assertEquals(1, cluster.settled(c.locks()).size(), "nobody waits");

        // The next two requests are granted just as their callers abandon them.
        CompletableFuture<Outcome<LockHandle>> late = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        cluster.settle();
        var unlocked = Outcome.of(a.unlock(grant));
        late.complete(new Outcome.Unknown<>("the caller has its own timeout"));
        cluster.settle();
        unlocked.join().orThrow();
        Outcome.of(b.lock(LockRequest.exclusive("t", X)))
                .complete(new Outcome.Unknown<>("the caller has its own timeout"));
        assertTrue(cluster.settled(Outcome.of(c.lock(LockRequest.exclusive("t", X))))
                .isDone());
    }

    @Test
    void completing_the_lock_future_externally_withdraws_the_request() {
        lock(a, LockRequest.exclusive("t", X));
        CompletableFuture<LockHandle> timedOut = b.lock(LockRequest.exclusive("t", X));
        CompletableFuture<LockHandle> supplied = b.lock(LockRequest.exclusive("t", X));
        cluster.settle();

        // Complete the future with a value, as completeOnTimeout does.
        timedOut.complete(null);
        supplied.completeAsync(() -> null, Runnable::run);
        cluster.settle();

        assertEquals(1, cluster.settled(c.locks()).size(), "nobody waits");
    }

    @Test
    void locks_of_a_crashed_member_go_to_the_next_waiter() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X));
        CompletableFuture<Outcome<LockHandle>> next = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        cluster.settle();
        cluster.crash(0);
        cluster.settle();
        assertTrue(next.join().isDone());
        assertTrue(next.join().orThrow().token().compareTo(grant.token()) > 0);
    }

    @Test
    void request_that_would_deadlock_is_rejected_and_the_error_names_the_blocking_lock() {
        LockHandle x = lock(a, LockRequest.exclusive("t", X));
        LockHandle y = lock(b, LockRequest.exclusive("t", Y));
        CompletableFuture<Outcome<LockHandle>> waits =
                Outcome.of(a.lock(LockRequest.exclusive("t", Y).sameOwnerAs(x)));
        cluster.settle();
        Outcome<LockHandle> victim =
                cluster.settled(Outcome.of(b.lock(LockRequest.exclusive("t", X).sameOwnerAs(y))));
        assertEquals(Optional.of(DatabaseError.DEADLOCK), victim.rejection());
        assertTrue(victim.toString().contains("lock " + x.lock() + " of m0"), victim.toString());
        assertFalse(waits.isDone());
        cluster.settled(b.unlock(y));
        assertTrue(waits.join().isDone());
    }

    @Test
    void upgrade_of_a_shared_lock_overtakes_waiting_exclusive_requests() {
        LockHandle shared = lock(a, LockRequest.shared("t", X));
        CompletableFuture<Outcome<LockHandle>> waits = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        cluster.settle();
        LockHandle exclusive = lock(a, LockRequest.exclusive("t", X).sameOwnerAs(shared));
        assertTrue(under(a, exclusive, X).isDone());
        cluster.settled(a.unlock(shared));
        assertFalse(waits.isDone());
        cluster.settled(a.unlock(exclusive));
        assertTrue(waits.join().isDone());
    }

    @Test
    void second_of_two_shared_to_exclusive_lock_upgrades_is_rejected_as_a_deadlock() {
        LockHandle one = lock(a, LockRequest.shared("t", X));
        LockHandle two = lock(b, LockRequest.shared("t", X));
        CompletableFuture<Outcome<LockHandle>> first =
                Outcome.of(a.lock(LockRequest.exclusive("t", X).sameOwnerAs(one)));
        Outcome<LockHandle> second =
                cluster.settled(Outcome.of(b.lock(LockRequest.exclusive("t", X).sameOwnerAs(two))));
        assertEquals(Optional.of(DatabaseError.DEADLOCK), second.rejection());
        cluster.settled(b.unlock(two));
        assertTrue(first.join().isDone());
    }

    @Test
    void deadlock_involving_a_lock_upgrade_is_detected_and_later_unlocks_unblock_the_waiter() {
        LockHandle x = lock(a, LockRequest.shared("t", X));
        LockHandle own = lock(a, LockRequest.exclusive("t", Key.of("own")));
        LockHandle more = lock(a, LockRequest.exclusive("t", Key.of("more")).sameOwnerAs(x));
        LockHandle q = lock(c, LockRequest.exclusive("t", Y));
        LockHandle reader = lock(c, LockRequest.shared("t", X).sameOwnerAs(q));
        // b waits for X and Y. a's upgrade overtakes b and waits for c's shared lock on X. Then c requests a lock that
        // a holds.
        CompletableFuture<Outcome<LockHandle>> w =
                Outcome.of(b.lock(LockRequest.exclusive("t", X).and(LockRequest.exclusive("t", Y))));
        CompletableFuture<Outcome<LockHandle>> r =
                Outcome.of(a.lock(LockRequest.exclusive("t", X).sameOwnerAs(x)));
        cluster.settle();
        Outcome<LockHandle> cycle = cluster.settled(
                Outcome.of(c.lock(LockRequest.exclusive("t", Key.of("more")).sameOwnerAs(q))));
        assertEquals(Optional.of(DatabaseError.DEADLOCK), cycle.rejection());
        cluster.settled(a.unlock(x));
        cluster.settled(c.unlock(reader));
        cluster.settled(c.unlock(q));
        cluster.settled(a.unlock(more));
        cluster.settled(a.unlock(own));
        assertTrue(w.isDone() && (r.isDone() || w.join().isDone()));
    }

    @Test
    void transactions_under_a_lock_are_serialized_and_may_access_only_the_locked_rows() {
        cluster.settled(a.put("t", X, new byte[] {1}));
        var done = Outcome.of(a.transact(LockRequest.exclusive("t", X), session -> {
            byte[] next = {(byte) (session.get("t", X).orElseThrow().value().get() + 1)};
            session.put("t", X, next);
            return next[0];
        }));
        var other = Outcome.of(b.transact(LockRequest.exclusive("t", X), session -> {
            Row row = session.get("t", X).orElseThrow();
            session.put("t", X, new byte[] {(byte) (row.value().get() * 10)});
            return row.value().get();
        }));
        assertEquals((byte) 2, cluster.settled(done).orThrow());
        assertEquals((byte) 2, cluster.settled(other).orThrow());
        assertEquals((byte) 20, c.get("t", X).orElseThrow().value().get());
        var outside =
                cluster.settled(Outcome.of(a.transact(LockRequest.shared("t", X), session -> session.get("t", Y))));
        assertEquals(Optional.of(DatabaseError.BODY_FAILED), outside.rejection());
        assertEquals(List.of(), cluster.settled(a.locks()), "locks are left");
    }

    @Test
    void transaction_rejected_as_busy_releases_its_locks_once_the_group_accepts_requests() {
        cluster.settle();
        var rejected = Outcome.of(a.transact(LockRequest.exclusive("t", X), session -> {
            session.put("t", X, new byte[1]);
            cluster.nodes.get(0).rejects = true;
            return 0;
        }));
        var next = Outcome.of(b.lock(LockRequest.exclusive("t", X)));
        Outcome.NotExecuted<?> no = assertInstanceOf(Outcome.NotExecuted.class, cluster.settled(rejected));
        assertEquals(Outcome.Reason.BUSY, no.reason());
        cluster.tick(1);
        assertFalse(next.isDone());
        cluster.nodes.get(0).rejects = false;
        cluster.tick(1);
        assertTrue(next.join().isDone(), "the lock is held for nobody");
    }

    @Test
    void transaction_body_that_runs_out_of_memory_fails_and_releases_its_locks() {
        var failed = Outcome.of(a.transact(LockRequest.exclusive("t", X), session -> {
            throw new OutOfMemoryError("of the test");
        }));
        assertEquals(
                Optional.of(DatabaseError.BODY_FAILED), cluster.settled(failed).rejection());
        assertEquals(List.of(), cluster.settled(a.locks()), "locks are left");
    }

    @Test
    void rejection_that_lists_thousands_of_blocking_locks_can_still_be_decoded() {
        var refused = Responses.rejected(DatabaseError.LOCKED, "lock 1 of m0, ".repeat(10_000));
        Outcome<LockHandle> told = ResponseCodec.granted(new Outcome.Done<>(new Receipt(1, 1), refused));
        assertEquals(Optional.of(DatabaseError.LOCKED), told.rejection());
    }

    @Test
    void joiner_receives_the_lock_holders_and_waiters() {
        LockHandle grant = lock(a, LockRequest.exclusive("t", X).lease(Duration.ofSeconds(1)));
        CompletableFuture<Outcome<LockHandle>> next = Outcome.of(b.lock(LockRequest.exclusive("t", KeyRange.all())));
        cluster.settle();
        cluster.join();
        Database joiner = cluster.at(3);
        List<LockInfo> locks = cluster.settled(joiner.locks());
        assertEquals(Optional.of(grant.token()), locks.get(0).token());
        assertEquals(List.of(grant.lock()), locks.get(1).waitsFor());
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(joiner.put("t", X, new byte[1]))).rejection());
        cluster.tick(12);
        assertTrue(next.join().isDone());
        assertEquals(
                Optional.of(DatabaseError.LOCKED),
                cluster.settled(Outcome.of(joiner.drop("t"))).rejection());
    }

    static LongStream seeds() {
        return Seeds.fixed(20);
    }

    /**
     * Submits random lock requests of all kinds. Some are cancelled, some time out, and some belong to members that
     * crash.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void under_random_lock_requests_no_request_waits_unless_another_request_blocks_it(long seed) {
        SeededRandom random = new SeededRandom(seed);
        List<CompletableFuture<Outcome<LockHandle>>> asked = new ArrayList<>();
        for (int step = 0; step < 1_500; step++) {
            Database at = cluster.at(random.below(cluster.nodes.size()));
            int what = random.below(100);
            if (what < 50 || asked.isEmpty()) {
                List<LockHandle> held = granted(asked);
                LockRequest request = anyRequest(random);
                asked.add(Outcome.of(at.lock(
                        held.isEmpty() || random.chance(0.7) ? request : request.sameOwnerAs(random.pick(held)))));
            } else if (what < 70) {
                asked.remove(random.below(asked.size())).cancel(false);
            } else if (what < 95) {
                granted(asked).stream().findFirst().ifPresent(at::unlock);
            } else if (what < 99) {
                cluster.tick(1);
            } else if (cluster.nodes.size() > 2) {
                cluster.crash(cluster.nodes.size() - 1);
            } else {
                cluster.join();
            }
            cluster.settle();
            LockTable locks = cluster.nodes.get(0).machine.state().locks();
            locks.all().stream()
                    .filter(hold -> !hold.isHeld())
                    .forEach(hold -> assertFalse(locks.blockers(hold, 1).isEmpty(), hold + " waits for nothing"));
        }
    }

    private static List<LockHandle> granted(List<CompletableFuture<Outcome<LockHandle>>> asked) {
        return asked.stream()
                .filter(each -> each.isDone() && each.join().isDone())
                .map(each -> each.join().orThrow())
                .toList();
    }

    private static LockRequest anyRequest(SeededRandom random) {
        LockRequest request = LockRequest.exclusive("t", anyRange(random));
        for (int more = random.below(3); more > 0; more--) {
            request = request.and(
                    random.chance(0.5)
                            ? LockRequest.shared("t", anyRange(random))
                            : LockRequest.exclusive("t", anyRange(random)));
        }
        return random.chance(0.3) ? request.timeout(Duration.ofMillis(100 * random.between(1, 20))) : request;
    }

    private static KeyRange anyRange(SeededRandom random) {
        Key from = Key.of("k" + random.below(5));
        return switch (random.below(6)) {
            case 0 -> KeyRange.all();
            case 1 -> KeyRange.from(from);
            default -> KeyRange.only(from);
        };
    }

    @Test
    @Tag("full")
    void unlocks_and_cancellations_stay_fast_with_thousands_of_waiters() {
        LockTable locks = new LockTable();
        Table table = new Table("t", 1, 1);
        List<LockHold> all = new ArrayList<>();
        byte[] key = {1};
        for (long lock = 1; lock <= Limits.LOCKS; lock++) {
            LockHold hold = new LockHold(lock, lock, new MemberId("a", 1));
            hold.scopes().add(new LockScope(hold, table, key, Optional.of(new byte[] {1, 0}), true));
            locks.request(hold, new Receipt(1, lock), true, 0);
            all.add(hold);
        }
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            for (int last = Limits.LOCKS - 1; last >= Limits.LOCKS / 2; last--) {
                release(locks, all.get(last), List.of());
            }
            for (int first = 0; first < Limits.LOCKS / 2 - 1; first++) {
                release(locks, all.get(first), List.of(all.get(first + 1)));
            }
        });
    }

    private static void release(LockTable locks, LockHold hold, List<LockHold> next) {
        assertEquals(
                next, locks.release(List.of(hold), new Receipt(1, 100_000), 0).granted());
    }

    private LockHandle lock(Database at, LockRequest request) {
        return cluster.settled(at.lock(request));
    }

    private Outcome<?> under(Database at, LockHandle grant, Key key) {
        return cluster.settled(Outcome.of(at.submit(Transaction.builder()
                .put("t", key, new byte[] {7})
                .withLock(grant)
                .build())));
    }
}
