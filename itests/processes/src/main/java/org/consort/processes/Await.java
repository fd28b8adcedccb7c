package org.consort.processes;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits for conditions with Awaitility, using the project's settings. A condition is first checked immediately, and
 * always on the caller's thread. Exceptions in other threads do not end the wait. A timeout throws
 * {@link IllegalStateException}.
 */
public final class Await {

    /** The default timeout. It is generous, because the machine may run many tests at once. */
    public static final Duration LONG = Duration.ofSeconds(60);

    private Await() {}

    /**
     * Waits for a condition that may be expensive to check. On a timeout, the exception's message includes the
     * diagnostics.
     */
    public static void until(String what, Callable<Boolean> condition, Callable<?> diagnostics) throws Exception {
        if (!poll(LONG, Duration.ofMillis(20), condition)) {
            throw timeout(LONG, what + System.lineSeparator() + diagnostics.call());
        }
    }

    /** Waits until a condition is true. The condition is polled every 5 ms, so it should be cheap to check. */
    public static void until(String what, Callable<Boolean> condition) {
        until(LONG, what, condition);
    }

    /** Waits for a condition that is cheap to check, with the given timeout. */
    public static void until(Duration limit, String what, Callable<Boolean> condition) {
        until(limit, Duration.ofMillis(5), what, condition);
    }

    /** Waits for a condition, with the given timeout and the given interval between checks. */
    public static void until(Duration limit, Duration interval, String what, Callable<Boolean> condition) {
        if (!poll(limit, interval, condition)) {
            throw timeout(limit, what);
        }
    }

    private static boolean poll(Duration limit, Duration interval, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    .atMost(limit)
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    private static IllegalStateException timeout(Duration limit, String what) {
        return new IllegalStateException("timed out after " + limit.toSeconds() + " s waiting for: " + what);
    }

    /** Sleeps for the given time, for example while a fault is in effect. Do not use it to wait for a result. */
    public static void elapse(Duration time) {
        sleepUntil(System.nanoTime() + time.toNanos());
    }

    /** Sleeps until {@link System#nanoTime} reaches the given value. All processes on one machine share that clock. */
    public static void sleepUntil(long nanos) {
        for (long now = System.nanoTime(); now < nanos; now = System.nanoTime()) {
            LockSupport.parkNanos(nanos - now);
        }
    }
}
