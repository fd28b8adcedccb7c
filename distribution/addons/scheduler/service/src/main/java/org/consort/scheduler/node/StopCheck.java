package org.consort.scheduler.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.scheduler.Job;

/**
 * Tells a command that is about to stop this node which jobs the stop would lose. If there are none, no such job starts
 * here until the command has had time to send its signal. Runs on the thread of the {@link JobRunner}.
 */
final class StopCheck {

    private static final long HOLD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final List<CompletableFuture<List<String>>> askers = new ArrayList<>();
    private volatile long holdsUntilNanos = System.nanoTime();

    void begin(CompletableFuture<List<String>> answer) {
        askers.add(answer);
    }

    boolean isAsked() {
        return !askers.isEmpty();
    }

    /** Returns true if this member must not take the job now, or reserve slots for it. */
    boolean holdsBack(Job job) {
        return (isAsked() || System.nanoTime() - holdsUntilNanos < 0) && !JobLifecycle.isRepeatable(job);
    }

    /** Tells the operator why jobs are held back, if they are. May be called from any thread. */
    Optional<String> notice() {
        return System.nanoTime() - holdsUntilNanos < 0
                ? Optional.of(
                        "takes no job with one attempt for a minute, because a command was about to stop this node")
                : Optional.empty();
    }

    /** Answers the commands, given all jobs that use this member or can still start here. */
    void answer(Stream<Job> jobs) {
        List<String> losses = jobs.filter(job -> !JobLifecycle.isRepeatable(job))
                .map(Job::id)
                .distinct()
                .sorted()
                .toList();
        if (losses.isEmpty()) {
            holdsUntilNanos = System.nanoTime() + HOLD_NANOS;
        }
        askers.forEach(each -> each.complete(losses));
        askers.clear();
    }
}
