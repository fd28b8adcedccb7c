package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.PlainText;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.consort.scheduler.checkpoint.DiskFullException;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.spi.Blocking;

/**
 * Determines which jobs this machine cannot run, so that this member leaves them to other members. It checks as much as
 * possible before the member takes a job, and backs off if a start fails nevertheless. Runs on the thread of the
 * {@link JobRunner}. The checks run on worker threads, because a file system may hang.
 */
final class Declines {

    private static final long CHECK_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_HANGING = 4;
    private static final int MAX_PUBLISHED = 100;
    private static final int MAX_REASON_LENGTH = 300;
    private static final String HANGS = "one of its file systems does not answer";

    private record Check(CompletableFuture<Optional<String>> result, long beganNanos) {}

    private record Backoff(String why, long beganNanos, long nanos) {}

    private final JobSlot.Context context;
    private final Map<String, Check> checks = new HashMap<>();
    private final Map<String, Backoff> backoffs = new HashMap<>();
    private final Set<CompletableFuture<?>> hanging = new HashSet<>();

    /**
     * The reasons for declining the jobs that were considered in the last round, in the order in which they were
     * considered.
     */
    private final Map<String, String> reasons = new LinkedHashMap<>();

    Declines(JobSlot.Context context) {
        this.context = context;
    }

    /**
     * Begins a new pass over the queued jobs: clears the previous pass's reasons for declining jobs, and drops expired
     * checks and back-offs.
     */
    void beginRound() {
        long nowNanos = System.nanoTime();
        hanging.removeIf(CompletableFuture::isDone);
        checks.values().removeIf(check -> check.result().isDone() && nowNanos - check.beganNanos() > FRESH_NANOS);
        backoffs.values()
                .removeIf(each -> nowNanos - each.beganNanos() > each.nanos() + Math.max(each.nanos(), FORGET_NANOS));
        reasons.clear();
        context.disk().problem().ifPresent(why -> reasons.put(OfferTable.PAUSED, why));
    }

    /** Drops the checks that have not ended, because a full heap may have swallowed their results. */
    void forgetChecks() {
        checks.clear();
        hanging.clear();
    }

    /** Returns true if this member currently declines to run the given job. */
    boolean declines(JobSpec spec, Needs needs) {
        String key = needs.key();
        Optional<String> why = Optional.ofNullable(backoffs.get(key))
                .filter(each -> System.nanoTime() - each.beganNanos() < each.nanos())
                .map(Backoff::why)
                .or(() -> check(key, spec, needs));
        if (why.isPresent() && reasons.size() < MAX_PUBLISHED) {
            String line = PlainText.line(why.get());
            reasons.put(key, line.substring(0, Math.min(line.length(), MAX_REASON_LENGTH)));
        }
        return why.isPresent();
    }

    private Optional<String> check(String key, JobSpec spec, Needs needs) {
        Check check = checks.get(key);
        if (check == null && hanging.size() >= MAX_HANGING) {
            return Optional.of(HANGS);
        } else if (check == null) {
            check = new Check(
                    CompletableFuture.supplyAsync(() -> obstacle(spec, needs), context.workers()), System.nanoTime());
            checks.put(key, check);
            if (!Blocking.awaitUninterruptibly(check.result(), CHECK_WAIT_NANOS)) {
                hanging.add(check.result());
            }
        }
        return check.result().getNow(Optional.of(HANGS));
    }

    private Optional<String> obstacle(JobSpec spec, Needs needs) {
        try {
            CheckpointStore store = context.replicator().store();
            // The job needs space for its directory, and for at least one archive of that directory.
            if (context.disk().isFull()
                    || spec.directory().isEmpty()
                            && Math.min(
                                            store.freeBytes(Files.createDirectories(
                                                    context.folders().root())),
                                            store.freeBytes())
                                    < 2 * needs.bytes()) {
                return Optional.of(DiskFullException.MESSAGE);
            }
            return context.containment().obstacle(spec);
        } catch (IOException | InterruptedException | RuntimeException e) {
            return Optional.of(JobDirectory.explain(e));
        }
    }

    /**
     * Records a failed start. Jobs with the same needs are then declined for one second, and for twice as long after
     * each further failure.
     */
    void failed(Needs needs, String why) {
        backoffs.merge(
                needs.key(),
                new Backoff(why, System.nanoTime(), TimeUnit.SECONDS.toNanos(1)),
                (last, next) -> new Backoff(why, next.beganNanos(), Math.min(2 * last.nanos(), MAX_BACKOFF_NANOS)));
    }

    /**
     * Returns the reasons for declining jobs in this round. They are published so that other members can display them.
     */
    Map<String, String> reasons() {
        return Map.copyOf(reasons);
    }
}
