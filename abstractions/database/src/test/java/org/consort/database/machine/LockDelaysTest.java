package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the locks of a member that leaves the view. This cluster has no evidence of crashes, so all members are silent.
 */
class LockDelaysTest {

    private static final Key K = Key.of("k");
    private static final LockRequest LOCK = LockRequest.exclusive("t", K);
    private static final byte[] VALUE = {1};
    private static final int HOLDER = 2;

    private final Cluster cluster = new Cluster(3);
    private final Database other = cluster.at(0);
    private final ExtendedDatabase holder = ExtendedDatabase.of(cluster.at(HOLDER));

    @BeforeEach
    void table() {
        cluster.settled(other.create("t"));
    }

    private LockHandle hold(LockRequest request) {
        return cluster.raised().settled(holder.lock(request));
    }

    private CompletableFuture<LockHandle> waiter() {
        CompletableFuture<LockHandle> waiter = other.lock(LOCK);
        cluster.settle();
        return waiter;
    }

    private void excludeHolder() {
        cluster.crash(HOLDER);
        cluster.settle();
    }

    private void assertRejected(DatabaseError error, CompletableFuture<?> request) {
        Outcome<?> outcome = cluster.settled(Outcome.of(request));
        assertTrue(outcome.isRejected(error), outcome.toString());
    }

    @Test
    void lock_of_an_excluded_member_passes_on_after_15_seconds_even_at_a_joiner() {
        hold(LOCK);
        CompletableFuture<LockHandle> waiter = waiter();
        excludeHolder();
        cluster.join();

        cluster.tick(150);
        assertFalse(waiter.isDone());
        cluster.tick(3);
        assertTrue(waiter.isDone());
    }

    @Test
    void delayed_lock_neither_fences_nor_blocks_writes() {
        LockHandle lost = hold(LOCK);
        excludeHolder();

        assertFalse(other.isHeld(lost));
        assertRejected(
                DatabaseError.STALE_TOKEN,
                other.submit(Transaction.builder()
                        .ifHeld(lost)
                        .put("t", Key.of("x"), VALUE)
                        .build()));
        cluster.settled(other.put("t", K, VALUE));
    }

    @Test
    void any_member_can_list_and_release_a_delayed_lock_but_not_a_held_lock() {
        LockHandle lock = hold(LOCK);
        CompletableFuture<LockHandle> waiter = waiter();
        assertRejected(DatabaseError.STALE_TOKEN, other.unlock(lock));
        excludeHolder();

        Duration before = cluster.settled(other.locks()).get(0).delay().orElseThrow();
        cluster.tick(10);
        List<LockInfo> locks = cluster.settled(other.locks());
        assertEquals(Optional.of(before.minusSeconds(1)), locks.get(0).delay());
        assertEquals(List.of(lock.lock()), locks.get(1).waitsFor());

        cluster.settled(other.unlock(lock));
        assertTrue(waiter.isDone());
    }

    @Test
    void forfeited_lock_is_lost_at_once_and_passes_on_when_it_is_unlocked() {
        LockHandle lock = hold(LOCK);
        CompletableFuture<Void> told = new CompletableFuture<>();
        holder.onRelease(lock, () -> told.complete(null));
        CompletableFuture<LockHandle> waiter = waiter();

        cluster.settled(holder.forfeit(lock));

        assertTrue(told.isDone());
        assertRejected(DatabaseError.STALE_TOKEN, holder.renew(lock, Duration.ofDays(1)));
        assertRejected(
                DatabaseError.STALE_TOKEN,
                holder.submit(
                        Transaction.builder().put("t", K, VALUE).withLock(lock).build()));
        assertFalse(waiter.isDone());
        cluster.settled(holder.unlock(lock));
        assertTrue(waiter.isDone());
    }

    @Test
    void forfeited_lock_does_not_cover_writes_under_another_lock_of_its_owner() {
        LockHandle first = hold(LOCK);
        LockHandle second = hold(LockRequest.exclusive("t", Key.of("x")).sameOwnerAs(first));
        cluster.settled(holder.forfeit(first));

        assertRejected(
                DatabaseError.NOT_COVERED,
                holder.submit(Transaction.builder()
                        .put("t", K, VALUE)
                        .withLock(second)
                        .build()));
    }

    @Test
    void delay_does_not_extend_a_lease() {
        hold(LOCK.lease(Duration.ofSeconds(1)));
        CompletableFuture<LockHandle> waiter = waiter();
        excludeHolder();

        cluster.tick(9);
        assertFalse(waiter.isDone());
        cluster.tick(4);
        assertTrue(waiter.isDone());
    }

    @Test
    void only_held_locks_and_permits_with_a_delay_outlast_their_member() {
        cluster.raised().settled(other.lock(LOCK));
        holder.lock(LOCK);
        hold(LockRequest.exclusive("t", Key.of("leader")).lockDelay(Duration.ZERO));
        cluster.settled(holder.acquireTurn(LockRequest.exclusive("t", Key.of("turn"))));
        cluster.settled(((DatabaseApi) holder).lock(LockRequest.exclusive("t", Key.of("body")), LockHold.Purpose.BODY));
        LockHandle permit = cluster.settled(holder.acquirePermit("t", K, 1, Optional.empty()));
        MemberId gone = cluster.nodes.get(HOLDER).member.id();

        excludeHolder();

        assertEquals(
                List.of(permit.lock()),
                cluster.nodes.get(0).machine.state().locks().of(gone::equals).stream()
                        .map(LockHold::lock)
                        .toList());
    }

    @Test
    void locks_of_a_leaving_member_pass_on_with_the_view_even_if_they_are_requested_last() {
        cluster.raised();
        holder.lock(LOCK);
        cluster.nodes.get(HOLDER).machine.prepareToLeave();
        hold(LockRequest.exclusive("t", Key.of("late")));
        CompletableFuture<LockHandle> waiter = waiter();
        assertFalse(waiter.isDone());

        excludeHolder();

        assertTrue(waiter.isDone());
        assertEquals(1, cluster.settled(other.locks()).size());
    }

    @Test
    void restarted_nodes_release_the_locks_of_their_earlier_processes() {
        hold(LOCK);

        cluster.restart();
        cluster.settle();

        assertEquals(List.of(), cluster.settled(cluster.at(0).locks()));
    }

    @Test
    void lock_has_no_delay_until_the_level_is_raised() {
        cluster.settled(holder.forfeit(cluster.settled(holder.lock(LOCK))));
        cluster.settled(holder.lock(LOCK));
        CompletableFuture<LockHandle> waiter = waiter();

        excludeHolder();

        assertTrue(waiter.isDone());
    }

    @Test
    void new_entries_require_the_new_level_even_behind_limits() {
        DatabaseFactory factory = new DatabaseFactory();
        ByteBuffer delayed = RequestCodec.lock(1, LOCK.lockDelay(Duration.ofSeconds(1)), LockHold.Purpose.USER, 0);

        assertEquals(1, factory.requiredLevel(delayed));
        assertEquals(1, factory.requiredLevel(RequestCodec.withLimits(1, 1, delayed)));
        assertEquals(0, factory.requiredLevel(RequestCodec.lock(1, LOCK, LockHold.Purpose.USER, 0)));
        assertEquals(0, factory.requiredLevel(ByteBuffer.wrap(new byte[] {RequestCodec.LIMITS})));
        assertEquals(0, factory.requiredLevel(ByteBuffer.allocate(0)));
    }
}
