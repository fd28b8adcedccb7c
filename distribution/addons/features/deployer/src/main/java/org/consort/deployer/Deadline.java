package org.consort.deployer;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/** Limits how long a task waits. Each wait ends when the task's timeout expires or the task is cancelled. */
final class Deadline {

    private static final Logger LOG = PlainTextLogger.of(Deadline.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The minimum time to wait for a step, so that a step that begins just before the deadline is not mistaken for a
     * blocked one.
     */
    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_POLL_MILLIS = 10;
    private static final long MAX_POLL_MILLIS = 250;

    private final long endNanos;
    private final CompletableFuture<?> task;

    /**
     * Creates a deadline that expires after the timeout. The task counts as cancelled as soon as its future completes.
     */
    Deadline(Duration timeout, CompletableFuture<?> task) {
        this.endNanos = System.nanoTime() + timeout.toNanos();
        this.task = task;
    }

    /** Returns a deadline that expires after the timeout and cannot be cancelled. */
    static Deadline after(Duration timeout) {
        return new Deadline(timeout, new CompletableFuture<>());
    }

    /**
     * Returns a deadline that expires after half of the remaining time. It is used for a step that must leave time for
     * the following steps even if it times out.
     */
    Deadline half() {
        return new Deadline(Duration.ofNanos(remainingNanos() / 2), task);
    }

    /** Returns a deadline that expires {@code extra} later than this one. */
    Deadline plus(Duration extra) {
        return new Deadline(extra.plusNanos(remainingNanos()), task);
    }

    /** Throws if the deadline has expired or the task was cancelled, so that the given step does not begin. */
    void check(String step) {
        if (isOver()) {
            throw new DeploymentException("there was no time left to " + step + ": use a longer timeout");
        }
    }

    /**
     * Waits for a step until the deadline, and logs periodically while it waits. Returns true if the step has
     * completed, normally or exceptionally.
     */
    boolean await(CompletableFuture<?> step, String what) {
        long began = System.nanoTime();
        long limit = Math.max(remainingNanos(), MIN_WAIT_NANOS);
        CompletableFuture<?> either = CompletableFuture.anyOf(step, task);
        for (long left = limit; left > 0; left = limit - (System.nanoTime() - began)) {
            if (completes(either, Math.min(left, PROGRESS_NANOS))) {
                break;
            } else if (left > PROGRESS_NANOS) {
                LOG.info("still waiting for {}", what);
            }
        }
        return step.isDone();
    }

    /**
     * Repeats a check until it reports no problem. At the deadline, throws an exception with the last reported problem.
     */
    void poll(Supplier<Optional<String>> check) {
        long logged = System.nanoTime();
        long pauseMillis = MIN_POLL_MILLIS;
        for (Optional<String> problem = check.get(); problem.isPresent(); problem = check.get()) {
            completes(task, TimeUnit.MILLISECONDS.toNanos(pauseMillis));
            pauseMillis = Math.min(2 * pauseMillis, MAX_POLL_MILLIS);
            if (isOver()) {
                throw new DeploymentException(problem.get());
            } else if (System.nanoTime() - logged > PROGRESS_NANOS) {
                LOG.info("still waiting, because {}", problem.get());
                logged = System.nanoTime();
            }
        }
    }

    private boolean isOver() {
        return task.isDone() || remainingNanos() <= 0;
    }

    private long remainingNanos() {
        return endNanos - System.nanoTime();
    }

    private static boolean completes(CompletableFuture<?> future, long nanos) {
        try {
            Blocking.get(future, nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | CancellationException e) {
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            // Do not restore the interrupt flag. Felix interrupts a thread to break a deadlock, and the flag would make
            // the next task fail, too.
            throw new DeploymentException("the deployer was interrupted", e);
        }
    }
}
