package org.consort.scheduler.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.SchedulerError;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.spi.MalformedException;
import org.consort.spi.ValueFuture;

/**
 * The API for users. It writes submissions and cancellations to the table, where the {@link JobRunner} of each member
 * finds them.
 */
final class SchedulerApi implements Scheduler, AutoCloseable {

    private final JobTable table;
    private final JobRunner runner;
    private final Group group;
    private final JobProgress progress;
    private final Set<CompletableFuture<Job>> waiting = ConcurrentHashMap.newKeySet();

    private final JobSlot.Context context;
    private volatile long inputBytes;

    SchedulerApi(JobSlot.Context context, JobRunner runner) {
        this.context = context;
        this.table = context.table();
        this.runner = runner;
        this.group = context.group();
        this.progress = new JobProgress(group, table);
    }

    void limitInput(long bytes) {
        inputBytes = bytes;
    }

    @Override
    public CompletableFuture<Job> submit(JobSpec spec) {
        return asOperator(() -> table.submit(spec));
    }

    @Override
    public CompletableFuture<Job> submit(JobSpec spec, InputStream input) {
        if (spec.directory().isPresent()) {
            throw new IllegalArgumentException("a job in a shared directory takes no input: copy the files there");
        }
        return asOperator(() -> onWorker(new InputUpload(context, spec, input, inputLimitBytes())::submit));
    }

    /**
     * Runs a submission only if this member is an operator. The members that run jobs check this too, but checking here
     * gives the submitter an error.
     */
    private CompletableFuture<Job> asOperator(Supplier<CompletableFuture<Job>> submission) {
        if (!group.spi().isOperator(group.self().name())) {
            return ValueFuture.failed(new Outcome.Rejected<>(
                    SchedulerError.NOT_ALLOWED,
                    "'" + group.self().name() + "' is not in security.operators: submit the job at a member that is"));
        }
        return guarded(submission.get());
    }

    /** Returns at most half of the free space, because an input is also unpacked once to validate it. */
    @Override
    public long inputLimitBytes() {
        return Math.max(0, Math.min(inputBytes, context.replicator().store().freeBytes() / 2));
    }

    @Override
    public CompletableFuture<Void> fetch(String id, String sha256, OutputStream out) {
        // The linearizable read of the job also brings this member's replica up to date.
        return guarded(table.job(JobSpec.checkId(id))
                .thenCompose(job -> onWorker(() -> read(job.orElseThrow(() -> JobTable.missing(id)), sha256, out)))
                .thenAccept(job -> {}));
    }

    private Job read(Job job, String sha256, OutputStream out) throws InterruptedException {
        try {
            Manifest archive = table.checkpoints().known(job.id()).committed().stream()
                    .filter(each -> each.archive().sha256().equals(sha256))
                    .findFirst()
                    .orElseThrow(() -> new IOException("it was replaced or deleted"));
            context.replicator().read(archive, out);
            return job;
        } catch (IOException | MalformedException e) {
            throw new RejectedException(
                    SchedulerError.NO_ARCHIVE,
                    "can't read the archive of job '" + job.id() + "': " + JobDirectory.explain(e));
        }
    }

    private interface Task {
        Job run() throws InterruptedException;
    }

    private CompletableFuture<Job> onWorker(Task task) {
        CompletableFuture<Job> result = new CompletableFuture<>();
        try {
            context.workers().execute(() -> {
                try {
                    result.complete(task.run());
                } catch (InterruptedException e) {
                    result.completeExceptionally(
                            new OutcomeUnknownException("the scheduler of this node was closed during the request"));
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    private static NotExecutedException closed() {
        return new NotExecutedException(
                Outcome.Reason.NO_SUCH_TARGET, "the scheduler of this node is closed; use another node");
    }

    @Override
    public CompletableFuture<Job> cancel(String id) {
        return guarded(table.change(JobSpec.checkId(id), job -> JobLifecycle.cancelled(job, JobTable.now())));
    }

    @Override
    public CompletableFuture<Job> finished(String id) {
        JobSpec.checkId(id);
        CompletableFuture<Job> end = future();
        waiting.add(end);
        CompletableFuture<Job> described = end.thenApply(progress::describe);
        described.whenComplete((job, error) -> {
            waiting.remove(end);
            // If the caller has cancelled its future, this closes the watch.
            end.cancel(false);
        });
        table.whenFinished(id, end);
        return described;
    }

    @Override
    public CompletableFuture<Optional<Job>> job(String id) {
        return guarded(table.job(JobSpec.checkId(id))).thenApply(job -> job.map(progress::describe));
    }

    @Override
    public CompletableFuture<List<Job>> jobs() {
        return guarded(table.jobs()).thenApply(all -> {
            Offers offers = progress.offers();
            return all.stream()
                    .map(each -> progress.describe(each.job(), offers))
                    .sorted(Comparator.comparing(Job::index))
                    .toList();
        });
    }

    @Override
    public CompletableFuture<Optional<JobOutput>> output(String id) {
        Optional<JobOutput> here = runner.output(JobSpec.checkId(id));
        return guarded(here.isPresent() ? CompletableFuture.completedFuture(here) : table.output(id));
    }

    /**
     * Returns a future that, like all futures of the group, throws if a group callback blocks on it, because that would
     * deadlock.
     */
    private <T> CompletableFuture<T> future() {
        return group.joined().newIncompleteFuture();
    }

    private <T> CompletableFuture<T> guarded(CompletableFuture<T> result) {
        CompletableFuture<Boolean> start = future();
        start.complete(true);
        return start.thenCompose(started -> result);
    }

    /** Fails the futures of the callers that are waiting for a job to finish. */
    @Override
    public void close() {
        waiting.forEach(end -> end.completeExceptionally(closed()));
    }
}
