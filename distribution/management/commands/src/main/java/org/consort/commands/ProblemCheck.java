package org.consort.commands;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.ProblemCode;
import org.jspecify.annotations.Nullable;

/**
 * Asks code that may hang or throw for its problems. Callers share a run, so such code holds only one thread, and only
 * the first callers wait for it. Thread-safe.
 */
final class ProblemCheck {

    private static final Executor THREADS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> Daemons.create(task, "consort-health"));

    private final ProblemCode onFailure;
    private final String name;
    private final Function<List<Group>, List<Problem>> check;
    private final Lock lock = new ReentrantLock();
    private @Nullable Run last;

    /** @param name what the check consists of, in the plural */
    ProblemCheck(ProblemCode onFailure, String name, Function<List<Group>, List<Problem>> check) {
        this.onFailure = onFailure;
        this.name = name;
        this.check = check;
    }

    /** Returns a run for these groups. It is a new one, unless the last one is recent enough or has not ended. */
    Run start(List<Group> groups, long maxAgeNanos) {
        lock.lock();
        try {
            Run run = last;
            if (run == null || (run.result.isDone() && (run.ageNanos() >= maxAgeNanos || !run.groups.equals(groups)))) {
                run = new Run(
                        groups, System.nanoTime(), CompletableFuture.supplyAsync(() -> check.apply(groups), THREADS));
                last = run;
            }
            return run;
        } finally {
            lock.unlock();
        }
    }

    /** One run of the check. */
    final class Run {
        private final List<Group> groups;
        private final long startNanos;
        private final CompletableFuture<List<Problem>> result;

        private Run(List<Group> groups, long startNanos, CompletableFuture<List<Problem>> result) {
            this.groups = groups;
            this.startNanos = startNanos;
            this.result = result;
        }

        private long ageNanos() {
            return System.nanoTime() - startNanos;
        }

        /** Returns the problems that the run has found, or the reason why it has none within this time of its start. */
        List<Problem> await(Duration timeout) {
            try {
                return result.get(timeout.toNanos() - ageNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                return failure("have failed", ": " + e.getCause());
            } catch (TimeoutException e) {
                return failure("do not answer", ": see the thread consort-health in a thread dump");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return failure("were interrupted", "");
            }
        }

        private List<Problem> failure(String what, String detail) {
            return List.of(onFailure.of("health checks", name + " " + what, name + " " + what + detail));
        }
    }
}
