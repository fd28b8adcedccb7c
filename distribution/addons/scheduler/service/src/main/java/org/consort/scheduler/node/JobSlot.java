package org.consort.scheduler.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.checkpoint.JobDirectory;
import org.consort.scheduler.node.AttemptResult.Cause;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.process.CommandProcess;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.scheduler.process.Containment;
import org.consort.scheduler.process.ExitStatus;
import org.consort.spi.Blocking;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An attempt whose command runs at this member, from the request for it until its result is in the table. A worker
 * thread restores the directory, runs the command and saves the directory. Thread-safe.
 */
final class JobSlot {

    private static final Logger LOG = PlainTextLogger.of(JobSlot.class);
    private static final String CANCELLED = "cancelled";

    /** The dependencies that are shared by all attempts to run a job on this member. */
    record Context(
            Group group,
            JobTable table,
            Containment containment,
            AttemptFolders folders,
            DiskWatch disk,
            CheckpointReplicator replicator,
            ExecutorService workers) {}

    private record Stop(Cause cause, String why, Duration grace) {}

    private final Context context;

    /** The first reason why the command must end, or must not start. */
    private final CompletableFuture<Stop> stop = new CompletableFuture<>();

    /**
     * Completes with a reason if the attempt loses one of its members. The command's exit code is then not used as the
     * job's result.
     */
    private final CompletableFuture<String> fault = new CompletableFuture<>();

    private final CompletableFuture<CommandProcess> process = new CompletableFuture<>();
    private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();
    private final long createdNanos = System.nanoTime();

    /** The time at which the attempt's processes are killed, relative to {@link #createdNanos}. */
    private final AtomicLong killAfterNanos = new AtomicLong(Long.MAX_VALUE);

    private volatile Optional<AttemptResult> known = Optional.empty();
    private volatile Job job;
    private volatile boolean hasBegun;

    // Only the worker uses these two fields.
    private boolean isStarting;
    private @Nullable Throwable failure;

    JobSlot(Job requested, Context context) {
        this.job = requested;
        this.context = context;
    }

    Job job() {
        return job;
    }

    /**
     * Starts the attempt. The returned future completes when the attempt's processes have ended and its files are
     * saved.
     */
    CompletableFuture<AttemptResult> begin(long token) {
        job = JobLifecycle.written(job, token);
        Runnable givingUp = FullHeap.retrying(this::giveUp);
        context.workers().execute(() -> {
            try {
                result.complete(run());
            } catch (InterruptedException | RuntimeException | Error e) {
                failure = e;
                givingUp.run();
            }
        });
        // Set last, because there may be no memory for a worker.
        hasBegun = true;
        return result;
    }

    private void giveUp() {
        if (!(failure instanceof InterruptedException)) {
            LOG.error("job={} can't be watched, and is killed", job.id(), failure);
        }
        kill("its scheduler has failed (" + failure + ")");
        running().ifPresent(command -> Blocking.join(command.ended()));
        Stop first = Blocking.join(stop);
        boolean mayHaveRun = process.isDone() || isStarting && failure instanceof Error;
        result.complete(known.orElse(AttemptResult.of(mayHaveRun ? first.cause() : Cause.DECLINED, first.why())));
    }

    private AttemptResult run() throws InterruptedException {
        AttemptFiles files = new AttemptFiles(job, context);
        Optional<RemoteShellClient> ranks = Optional.empty();
        try {
            Containment.Launcher launcher = context.containment().launcher();
            Path scratch = Files.createDirectories(context.folders().of(job).resolve("scratch"));
            Optional<Manifest> source = files.restore(stop);
            Map<String, String> variables = Map.of();
            if (job.spec().ranks() > 1) {
                ranks = Optional.of(
                        new RemoteShellClient(job, scratch, context.group(), this::interrupt, this::handOver));
                variables = ranks.get().prepare(launcher.scratch(scratch), source, stop);
            }
            if (stop.isDone()) {
                throw new CancellationException();
            }
            Path directory = context.folders().directory(job).path();
            isStarting = true;
            process.complete(CommandProcess.start(
                    job, new Invocation(job.spec().command(), variables, directory, scratch), launcher));
            return finish(files, follow(files, ranks));
        } catch (IOException | NotExecutedException | MalformedException | CancellationException e) {
            if (process.isDone()) {
                throw new IllegalStateException(e);
            }
            String declined = "declined by " + context.group().self().name() + ": " + JobDirectory.explain(e);
            return remember(AttemptResult.of(
                    Cause.DECLINED, stop.isDone() ? Blocking.join(stop).why() : declined));
        } finally {
            ranks.ifPresent(RemoteShellClient::close);
        }
    }

    /**
     * Supervises the running command and saves its checkpoints. Returns the exit status when all processes of the
     * attempt have ended.
     */
    private ExitStatus follow(AttemptFiles files, Optional<RemoteShellClient> ranks) throws InterruptedException {
        CommandProcess command = Blocking.join(process);
        context.disk().add(command);
        stop.thenAccept(first -> command.end(first.why(), graceLeft()));
        if (job.spec().checkpoint().isPresent()) {
            files.saveWhileRunning(command);
        }
        Blocking.await(command.ended(), Long.MAX_VALUE);
        if (ranks.isPresent()) {
            ranks.get().release(fault, stop.isDone() ? graceLeft() : CommandProcess.GRACE);
        }
        return Blocking.join(command.ended());
    }

    /**
     * Determines the attempt's result and saves its files. The result is written to disk after each step, because the
     * node may stop during the next step.
     */
    private AttemptResult finish(AttemptFiles files, ExitStatus status) throws InterruptedException {
        AttemptResult ended = classify(status, files.origin());
        if (status.why().equals(CANCELLED)) {
            return ended;
        }
        Job.State next = ended.next(job, JobTable.now()).state();
        remember(files.unsaved(ended, next.isFinal()));
        context.folders().deleteTemporaryFiles(job);
        AttemptResult packed = next == Job.State.SUCCEEDED
                ? ended
                : files.packLastCheckpoint(ended, Blocking.join(process).wasGentle());
        if (next.isFinal()) {
            packed = files.packResult(packed);
        }
        return remember(files.copy(remember(packed)));
    }

    private AttemptResult remember(AttemptResult latest) {
        if (!known.equals(Optional.of(latest))) {
            known = Optional.of(latest);
            context.folders().write(job, latest);
        }
        return latest;
    }

    /**
     * Determines why the attempt has ended. After SIGTERM, the exit code is not a sign of success, because many
     * programs then exit with 0.
     */
    private AttemptResult classify(ExitStatus status, String origin) {
        boolean isHandedOver = stop.isDone()
                && Blocking.join(stop).cause() == Cause.HAND_OVER
                && Blocking.join(stop).why().equals(status.why());
        Cause cause = isHandedOver ? Cause.HAND_OVER : fault.isDone() ? Cause.FAULT : Cause.COMMAND;
        String why = switch (cause) {
            case COMMAND -> JobLifecycle.join(status.why(), origin);
            case FAULT -> Blocking.join(fault);
            default -> status.why();
        };
        return AttemptResult.of(cause, new ExitStatus(status.exitCode(), why, status.output()));
    }

    void cancel() {
        stop(new Stop(Cause.COMMAND, CANCELLED, CommandProcess.GRACE));
    }

    /** Asks the command to exit, because a member is stopping. */
    void handOver(String member, Duration grace) {
        stop(new Stop(Cause.HAND_OVER, "member " + member + " was stopped", grace));
    }

    /** Ends the attempt because one of its members was lost. */
    void interrupt(String why) {
        fault.complete(why);
        stop(new Stop(Cause.FAULT, why, CommandProcess.GRACE));
    }

    /**
     * Kills the attempt without sending SIGTERM first. Another attempt may already be running, and a last checkpoint
     * written on SIGTERM would overwrite that attempt's files on shared storage.
     */
    void kill(String why) {
        fault.complete(why);
        stop(new Stop(Cause.FAULT, why, Duration.ZERO));
    }

    private void stop(Stop reason) {
        killAfterNanos.accumulateAndGet(
                System.nanoTime() - createdNanos + reason.grace().toNanos(), Math::min);
        stop.complete(reason);
        running().ifPresent(command -> command.end(Blocking.join(stop).why(), reason.grace()));
    }

    private Duration graceLeft() {
        return Duration.ofNanos(Math.max(0, killAfterNanos.get() - (System.nanoTime() - createdNanos)));
    }

    private Optional<CommandProcess> running() {
        return process.isDone() ? Optional.of(Blocking.join(process)) : Optional.empty();
    }

    /**
     * Returns true if this attempt has not ended in the given version of the job, because that version either precedes
     * the attempt or shows it as running.
     */
    boolean isOpenIn(VersionedJob known) {
        long token = job.attempt().orElseThrow().token();
        return !hasBegun || known.revision() < token || JobLifecycle.isRunning(known.job(), token);
    }

    /** Returns true if this slot has nothing more to run or to save. */
    boolean isIdle() {
        return !hasBegun || result.isDone();
    }

    /** Returns true if the group has assigned the job to this slot. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Returns true if any process of the command is running at this member. */
    boolean hasProcesses() {
        return running().filter(command -> !command.ended().isDone()).isPresent();
    }

    /** Returns the attempt's result, which is empty until the attempt has ended. */
    Optional<AttemptResult> result() {
        return result.isDone() ? Optional.of(Blocking.join(result)) : Optional.empty();
    }

    /**
     * Returns the attempt's result as far as it is known, even if its files are still being saved. Empty until the
     * command has ended.
     */
    Optional<AttemptResult> outcomeSoFar() {
        return result().or(() -> known);
    }

    Optional<JobOutput> output() {
        return running().map(CommandProcess::output);
    }
}
