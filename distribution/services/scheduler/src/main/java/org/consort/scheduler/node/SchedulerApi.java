package org.consort.scheduler.node;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.SchedulerError;
import org.consort.spi.ValueFuture;

/** The API for users. It writes submissions and cancellations to the table, where the {@link JobRunner} of each member finds them. */
final class SchedulerApi implements Scheduler, AutoCloseable {

    private final JobTable table;
    private final JobRunner runner;
    private final Group group;
    private final JobProgress progress;
    private final Set<CompletableFuture<Job>> waiting = ConcurrentHashMap.newKeySet();

    SchedulerApi(JobTable table, JobRunner runner, Group group) {
        this.table = table;
        this.runner = runner;
        this.group = group;
        this.progress = new JobProgress(group, table);
    }

    @Override
    public CompletableFuture<Job> submit(JobSpec spec) {
        // The members check this too. Here the submitter learns of it.
        if (!group.isOperator(group.self().name())) {
            return ValueFuture.failed(new Outcome.Rejected<>(
                    SchedulerError.NOT_ALLOWED,
                    "'" + group.self().name() + "' is not in security.operators: submit the job at a member that is"));
        }
        return guarded(table.submit(spec));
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
        var unused = described.whenComplete((job, error) -> {
            waiting.remove(end);
            // If the caller has given up, this closes the watch.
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
        return guarded(table.jobs())
                .thenApply(all -> all.stream()
                        .map(VersionedJob::job)
                        .map(progress::describe)
                        .sorted(Comparator.comparing(Job::index))
                        .toList());
    }

    @Override
    public CompletableFuture<Optional<JobOutput>> output(String id) {
        return guarded(runner.output(JobSpec.checkId(id)))
                .thenCompose(here -> here.isPresent() ? CompletableFuture.completedFuture(here) : table.output(id));
    }

    /** Like all futures of the group, it throws if a callback waits for it, which would never end. */
    private <T> CompletableFuture<T> future() {
        return group.joined().newIncompleteFuture();
    }

    private <T> CompletableFuture<T> guarded(CompletableFuture<T> result) {
        CompletableFuture<Boolean> start = future();
        start.complete(true);
        return start.thenCompose(started -> result);
    }

    /** Fails the futures of callers that wait for a job. */
    @Override
    public void close() {
        waiting.forEach(end -> end.completeExceptionally(new NotExecutedException(
                Outcome.Reason.NO_SUCH_TARGET, "the scheduler of this node is closed; use another node")));
    }
}
