package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.internal.FileTrees;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.checkpoint.CheckpointDirectory.WrittenInPlaceException;
import org.consort.scheduler.checkpoint.CheckpointFiles;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.scheduler.process.ExitStatus;
import org.consort.scheduler.process.ProcessTree;
import org.consort.spi.Blocking;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An attempt whose command runs at this member, from the request for it until its result is in the table. Its methods are called on the thread of the
 * {@link JobRunner}. An attempt with checkpoints or ranks also has a worker thread, for everything that blocks.
 */
final class JobSlot {

    private static final Logger LOG = LoggerFactory.getLogger(JobSlot.class);
    private static final long SHELL_POLL_MILLIS = 50;
    private static final String CANCELLED = "cancelled";

    /**
     * What the attempts of a member share.
     *
     * @param folder has a directory for each attempt that needs one
     */
    record Context(
            Group group,
            JobTable table,
            ProcessTree tree,
            Path folder,
            CheckpointReplicator replicator,
            ExecutorService workers) {}

    /**
     * How an attempt has ended.
     *
     * @param interruption why the status does not count as the job's result, if so
     */
    record Result(ExitStatus status, Optional<String> interruption) {}

    private final Context context;
    private final ScheduledExecutorService thread;
    /** Completes with a reason when the command must end, or must not start. */
    private final CompletableFuture<String> stop = new CompletableFuture<>();

    private final CompletableFuture<Optional<String>> interruption = new CompletableFuture<>();

    private Job job;
    private Optional<CommandProcess> run = Optional.empty();
    private Optional<Result> result = Optional.empty();

    JobSlot(Job requested, Context context, ScheduledExecutorService thread) {
        this.job = requested;
        this.context = context;
        this.thread = thread;
    }

    Job job() {
        return job;
    }

    /** Starts the attempt. Completes on the runner's thread when the command and all its processes have ended. */
    CompletableFuture<Void> begin(long token) {
        job = JobLifecycle.written(job, token);
        CompletableFuture<Result> ended =
                job.spec().ranks() == 1 && job.spec().checkpoint().isEmpty()
                        ? start(Map.of()).thenApply(status -> new Result(status, Optional.empty()))
                        : CompletableFuture.supplyAsync(
                                () -> runIn(context.folder().resolve(String.valueOf(token))), context.workers());
        return ended.exceptionally(
                        error -> new Result(ExitStatus.because("could not be monitored: " + error), Optional.empty()))
                .thenAcceptAsync(how -> result = Optional.of(how), thread);
    }

    private CompletableFuture<ExitStatus> start(Map<String, String> variables) {
        if (stop.isDone()) {
            return stop.thenApply(ExitStatus::because);
        }
        ProcessTree tree = context.tree()
                .of(job.id())
                .of(String.valueOf(job.attempt().orElseThrow().token()));
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        try {
            CommandProcess process =
                    CommandProcess.begin(job, new Invocation(job.spec().command(), variables), tree, ended);
            run = Optional.of(process);
            var unused = stop.thenAccept(process::end);
        } catch (IOException e) {
            ended.complete(ExitStatus.because("could not be started: " + e.getMessage()));
        }
        return ended;
    }

    /** Processes start only on the runner's thread, so that none starts after the runner has killed them all. */
    private CompletableFuture<ExitStatus> startFromWorker(Map<String, String> variables) {
        return CompletableFuture.completedFuture(variables).thenComposeAsync(this::start, thread);
    }

    private Result runIn(Path folder) {
        try {
            ExitStatus status = job.spec().ranks() == 1 ? runCommand(folder, Map.of()) : runWithRanks(folder);
            return new Result(status, interruption.getNow(Optional.empty()));
        } catch (IOException e) {
            return new Result(
                    ExitStatus.because("could not be started: " + CheckpointFiles.explain(e)), Optional.empty());
        } catch (InterruptedException schedulerIsClosed) {
            throw new CompletionException(schedulerIsClosed);
        } finally {
            cleanUp(folder);
        }
    }

    static void cleanUp(Path folder) {
        try {
            FileTrees.delete(folder);
        } catch (IOException e) {
            LOG.warn("can't delete {}; the next start of the scheduler tries again", folder, e);
        }
    }

    private ExitStatus runWithRanks(Path folder) throws IOException, InterruptedException {
        RemoteShellClient shell = new RemoteShellClient(job, folder, context.group(), this::interrupt);
        Map<String, String> variables = shell.prepare();
        Future<?> polling = thread.scheduleWithFixedDelay(
                () -> shell.forwardRequests(thread), 0, SHELL_POLL_MILLIS, TimeUnit.MILLISECONDS);
        ExitStatus status;
        try {
            status = runCommand(folder, variables);
        } finally {
            polling.cancel(false);
        }
        shell.release();
        return status;
    }

    private ExitStatus runCommand(Path folder, Map<String, String> variables) throws IOException, InterruptedException {
        if (job.spec().checkpoint().isEmpty()) {
            return await(startFromWorker(variables));
        }
        try (AttemptCheckpoints checkpoints =
                new AttemptCheckpoints(job, folder, context.table().checkpoints(), context.replicator())) {
            Map<String, String> all = new HashMap<>(variables);
            checkpoints.restore(stop).ifPresentOrElse(all::putAll, () -> interrupt("no checkpoint could be restored"));
            CompletableFuture<ExitStatus> ended = startFromWorker(all);
            try {
                checkpoints.saveUntil(ended);
                ExitStatus status = await(ended);
                if (status.exitCode().orElse(-1) != 0 && !status.why().equals(CANCELLED)) {
                    checkpoints.saveNewest();
                }
                return new ExitStatus(
                        status.exitCode(), JobLifecycle.join(status.why(), checkpoints.origin()), status.output());
            } catch (WrittenInPlaceException e) {
                cancel();
                return new ExitStatus(
                        OptionalInt.empty(),
                        CheckpointFiles.explain(e),
                        await(ended).output());
            }
        }
    }

    private static ExitStatus await(CompletableFuture<ExitStatus> ended) throws InterruptedException {
        Blocking.await(ended, Long.MAX_VALUE);
        return Blocking.join(ended);
    }

    void cancel() {
        stop.complete(CANCELLED);
    }

    /** Ends the attempt for a reason that is not the command's fault. Any thread may call this. */
    void interrupt(String why) {
        interruption.complete(Optional.of(why));
        stop.complete(why);
    }

    /** Whether a queued job has this attempt behind it, rather than ahead. */
    boolean isRecordedIn(Job queued) {
        return result.isPresent() && JobLifecycle.starts(queued) >= JobLifecycle.starts(job);
    }

    /** Empty while the command or any of its processes is running. */
    Optional<Result> result() {
        return result;
    }

    Optional<JobOutput> output() {
        return run.map(CommandProcess::output);
    }
}
