package org.consort.testkit.transport;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Defines how a test waits for a condition. The default implementation waits in real time; a simulated transport
 * advances its virtual time instead.
 */
public interface Await {

    /** Signals that a condition may have changed. Callable from any thread. */
    void signal();

    /**
     * Waits until the condition holds.
     *
     * @throws AssertionError if the condition does not hold within a generous timeout
     */
    void until(String what, BooleanSupplier condition);

    /** Blocks until the latch opens or the thread is interrupted. Use it to make a channel's thread hang. */
    static void latch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns an implementation that waits in real time, with the given timeout. */
    static Await real(long limitMillis) {
        Semaphore signals = new Semaphore(0);
        return new Await() {
            @Override
            public void signal() {
                signals.release();
            }

            @Override
            public void until(String what, BooleanSupplier condition) {
                long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMillis);
                while (!condition.getAsBoolean()) {
                    if (System.nanoTime() - deadline > 0) {
                        throw new AssertionError("timed out after " + limitMillis + " ms waiting for: " + what);
                    }
                    await();
                }
            }

            private void await() {
                try {
                    // Poll with a timeout, because some conditions change without a signal.
                    if (signals.tryAcquire(20, TimeUnit.MILLISECONDS)) {
                        signals.drainPermits();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new AssertionError("interrupted", e);
                }
            }
        };
    }
}
