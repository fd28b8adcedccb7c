package org.consort.scheduler.node;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.slf4j.Logger;

/**
 * Requests the state transitions of jobs from the table, at most once for each revision of a job. Runs on the thread of
 * the {@link JobRunner}.
 */
final class JobTransitions {

    private static final Logger LOG = PlainTextLogger.of(JobTransitions.class);

    private final JobSlot.Context context;
    private final Group group;
    private final JobTable table;
    private final Executor thread;

    /** The job revisions for which a transition has been requested. At most one request is made for each revision. */
    private final Set<Long> asked = new HashSet<>();

    JobTransitions(JobSlot.Context context, Executor thread) {
        this.context = context;
        this.group = context.group();
        this.table = context.table();
        this.thread = thread;
    }

    boolean isAsked(VersionedJob job) {
        return asked.contains(job.revision());
    }

    /** Prevents requests for this revision of a job. */
    void block(VersionedJob job) {
        asked.add(job.revision());
    }

    /** Allows another request for this revision of a job. */
    void allow(VersionedJob job) {
        asked.remove(job.revision());
    }

    void allowAll() {
        asked.clear();
    }

    /**
     * Requests a state transition of a job, at most once for each revision of the job. If the request is refused, for
     * example because the group is busy or blocked, a later check may request it again.
     */
    CompletableFuture<Outcome<CommitResult>> change(VersionedJob was, Job next, Optional<JobOutput> output) {
        return change(was, next, output, Transaction.builder());
    }

    CompletableFuture<Outcome<CommitResult>> change(
            VersionedJob was, Job next, Optional<JobOutput> output, Transaction.Builder conditions) {
        if (!asked.add(was.revision())) {
            return new CompletableFuture<>();
        }
        return table.replace(was, next, output, conditions)
                .thenApplyAsync(
                        reply -> {
                            LOG.debug("job={} {} → {}: {}", was.id(), was.job().state(), next.state(), reply);
                            if (!isAnswered(reply)) {
                                asked.remove(was.revision());
                            }
                            return reply;
                        },
                        thread);
    }

    /**
     * Returns true if the reply means that the job now has a new revision, written either by this member or by another
     * member that was faster.
     */
    static boolean isAnswered(Outcome<CommitResult> reply) {
        return reply.isDone() || reply.isRejected(DatabaseError.CONFLICT);
    }

    void record(VersionedJob running, AttemptResult result) {
        record(running, result.next(running.job(), JobTable.now()), result);
    }

    void record(VersionedJob running, Job end, AttemptResult result) {
        change(running, end, finalOutput(end, result), keepFiles(end, result))
                .thenAcceptAsync(
                        reply -> {
                            if (reply.isRejected(DatabaseError.QUOTA)) {
                                // The database is full. The result is more important than the output, so write the
                                // result without the output.
                                LOG.warn(
                                        "group={} job={} its output is not kept: {}",
                                        group.name(),
                                        running.id(),
                                        reply);
                                change(running, end, Optional.empty(), keepFiles(end, result));
                            }
                        },
                        thread);
    }

    void recordStopped(VersionedJob running, JobSlot slot) {
        Job job = running.job();
        String why = "member " + group.self().name() + " was stopped";
        AttemptResult result = slot.outcomeSoFar()
                .orElse(AttemptResult.of(
                        slot.hasBegun() ? AttemptResult.Cause.HAND_OVER : AttemptResult.Cause.DECLINED, why));
        Job next = result.next(running.job(), JobTable.now());
        table.replace(running, next, finalOutput(next, result), keepFiles(next, result))
                .thenAccept(reply -> {
                    if (!isAnswered(reply)) {
                        LOG.warn(
                                "group={} job={} was ended, but is listed as running until this node leaves or starts its scheduler again: {}",
                                group.name(),
                                job.id(),
                                reply);
                    }
                });
    }

    private static Optional<JobOutput> finalOutput(Job next, AttemptResult result) {
        return next.state().isFinal() ? Optional.of(result.status().output()) : Optional.empty();
    }

    private Transaction.Builder keepFiles(Job next, AttemptResult result) {
        return table.keepFiles(next, result, context.replicator().members());
    }

    void forget(List<VersionedJob> old) {
        List<Long> revisions = old.stream().map(VersionedJob::revision).toList();
        if (asked.addAll(revisions)) {
            table.forget(old).thenRunAsync(() -> revisions.forEach(asked::remove), thread);
        }
    }
}
