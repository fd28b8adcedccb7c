package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.database.DatabaseError;
import org.consort.models.DeclinedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the performance of long wait queues for a single lock. Every member processes lock requests on the group's
 * thread, so one slow log entry would stall the whole group.
 */
@Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("full")
class LockQueueTest {

    private static final int WAITERS = 16_000;
    private static final MemberId MEMBER = new MemberId("a", 1);
    private static final Receipt AT = new Receipt(1, 1);

    private final LockTable locks = new LockTable();
    private final Table table = new Table("t", 1, 1);
    private long index;

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void long_queue_of_lock_waiters_is_granted_in_request_order(boolean isRange, boolean exclusive) {
        LockHold holder = request(first(), 0, isRange, true);
        List<LockHold> waiters = new ArrayList<>();
        for (int i = 0; i < WAITERS; i++) {
            waiters.add(request(first(), 0, isRange, exclusive));
        }

        List<LockHold> granted = new ArrayList<>(release(holder));
        for (int i = 0; i < granted.size(); i++) {
            granted.addAll(release(granted.get(i)));
        }

        assertEquals(waiters, granted);
        assertTrue(table.scopes.isEmpty());
    }

    @Test
    void request_that_would_deadlock_is_rejected_even_behind_a_long_queue_of_waiters() {
        LockHold x = rows(first(), 0);
        LockHold y = rows(first(), 1);
        for (int i = 0; i < WAITERS; i++) {
            rows(first(), 0);
        }

        assertFalse(rows(further(y), 0).isHeld());
        DeclinedException declined = assertThrows(DeclinedException.class, () -> rows(further(x), 1));
        assertEquals(DatabaseError.DEADLOCK, declined.reason());
    }

    @Test
    void hundreds_of_owners_that_hold_other_locks_acquire_a_contended_lock_in_order() {
        LockHold holder = rows(first(), 0);
        List<LockHold> waiters = new ArrayList<>();
        for (int key = 1; key <= 500; key++) {
            waiters.add(rows(further(rows(first(), key)), 0));
        }

        for (LockHold next : waiters) {
            assertEquals(List.of(next), release(holder));
            holder = next;
        }
    }

    /**
     * A transaction's turn and a lock end together when their member leaves, for example, or when both expire at the
     * same tick.
     */
    @Test
    void transaction_reservation_and_lock_on_one_row_released_together_both_go_to_their_waiters() {
        List<LockHold> held = List.of(rows(turn(), 0), rows(first(), 0));
        List<LockHold> waiters = List.of(rows(turn(), 0), rows(first(), 0));

        assertEquals(waiters, locks.release(held, AT, 0).granted());
    }

    @Test
    void once_a_lock_is_granted_its_owners_other_request_overtakes_a_waiter_blocked_by_that_lock() {
        rows(first(), 0);
        LockHold released = rows(first(), 1);
        LockHold held = rows(first(), 9);
        LockHold next = rows(further(held), 1, 2);
        rows(further(released), 0, 2, 3);
        LockHold behind = rows(further(held), 3);

        assertEquals(List.of(next, behind), release(released));
    }

    private LockHold first() {
        index++;
        return new LockHold(index, index, MEMBER);
    }

    private LockHold further(LockHold held) {
        return new LockHold(++index, held.owner(), MEMBER);
    }

    private LockHold turn() {
        LockHold turn = first();
        turn.purpose = LockHold.Purpose.TURN;
        return turn;
    }

    private LockHold rows(LockHold hold, int... keys) {
        for (int key : keys) {
            addScope(hold, key, false, true);
        }
        locks.request(hold, AT, true, 0);
        return hold;
    }

    private LockHold request(LockHold hold, int key, boolean isRange, boolean exclusive) {
        addScope(hold, key, isRange, exclusive);
        locks.request(hold, AT, true, 0);
        return hold;
    }

    private void addScope(LockHold hold, int key, boolean isRange, boolean exclusive) {
        byte[] from = {(byte) (key >> 8), (byte) key};
        Optional<byte[]> to = isRange ? Optional.empty() : Optional.of(new byte[] {from[0], from[1], 0});
        hold.scopes().add(new LockScope(hold, table, from, to, exclusive));
    }

    private List<LockHold> release(LockHold hold) {
        return locks.release(List.of(hold), AT, 0).granted();
    }
}
