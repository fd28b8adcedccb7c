package org.consort.host.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.spi.ThreadRole;
import org.consort.spi.ValueFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WaitForRoomTest {

    private final GroupCounters counters = new GroupCounters();
    private final WaitForRoom policy =
            new WaitForRoom(TimeUnit.HOURS.toNanos(1), () -> false, new RefusalLog("g", counters, () -> 0));

    private static CompletableFuture<String> refused(Reason reason, String limit) {
        return ValueFuture.failed(new Outcome.NotExecuted<>(reason, limit));
    }

    private CompletableFuture<String> call(Supplier<CompletableFuture<String>> attempt) {
        CompletableFuture<String> first = attempt.get();
        return first.isCompletedExceptionally()
                ? policy.handle(first, RefusalPolicy.NO_TIMEOUT, unlimited -> attempt.get())
                : first;
    }

    /** Starts a thread, and returns when it is parked. */
    private static Thread parked(Runnable task) {
        Thread thread = new Thread(task);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return thread;
    }

    @Test
    void caller_that_needs_much_room_is_not_overtaken_by_later_callers_that_wait() throws InterruptedException {
        Semaphore room = new Semaphore(0);
        List<Integer> served = new CopyOnWriteArrayList<>();
        List<Thread> callers = List.of(3, 1, 2).stream()
                .map(needed -> parked(() -> call(() -> room.tryAcquire(needed) && served.add(needed)
                        ? CompletableFuture.completedFuture("")
                        : refused(Reason.BUSY, "full"))))
                .toList();

        room.release(6);

        for (Thread caller : callers) {
            caller.join();
        }
        assertEquals(List.of(3, 1, 2), served);
    }

    @Test
    void caller_does_not_wait_behind_a_caller_that_waits_for_another_limit() throws InterruptedException {
        Thread stuck = parked(() -> call(() -> refused(Reason.BUSY, "one limit")));

        CompletableFuture<String> result = policy.handle(
                refused(Reason.BUSY, "another limit"),
                RefusalPolicy.NO_TIMEOUT,
                unlimited -> CompletableFuture.completedFuture("accepted"));

        assertEquals("accepted", result.join());
        stuck.interrupt();
        stuck.join();
    }

    @Test
    void interrupt_ends_the_wait_keeps_the_flag_and_lets_the_next_caller_proceed() throws InterruptedException {
        CompletableFuture<Boolean> wasRefusedWithFlag = new CompletableFuture<>();
        Thread first = parked(() -> wasRefusedWithFlag.complete(
                call(() -> refused(Reason.BUSY, "full")).isCompletedExceptionally() && Thread.interrupted()));
        Thread second = parked(() -> policy.handle(
                refused(Reason.BUSY, "full"),
                RefusalPolicy.NO_TIMEOUT,
                unlimited -> CompletableFuture.completedFuture("")));
        assertFalse(wasRefusedWithFlag.isDone());

        first.interrupt();

        assertTrue(wasRefusedWithFlag.join());
        second.join();
        assertEquals(1, counters.get(Count.CALLS_REFUSED));
    }

    @ParameterizedTest
    @EnumSource
    void thread_of_a_group_is_refused_at_once_and_counted(ThreadRole role) {
        role.run(() -> assertTrue(call(() -> refused(Reason.BUSY, "full")).isCompletedExceptionally()));

        assertEquals(1, counters.get(Count.CALLS_REFUSED));
        assertEquals(0, counters.get(Count.CALLS_WAITED));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"BUSY", "NOT_A_MEMBER"})
    void other_failures_are_returned_unchanged(Reason reason) {
        CompletableFuture<String> failed = refused(reason, "no");

        assertSame(failed, call(() -> failed));
    }
}
