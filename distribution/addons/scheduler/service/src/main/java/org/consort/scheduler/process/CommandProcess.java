package org.consort.scheduler.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.internal.Daemons;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * A running command with all its processes. They run under a guard, a supervising shell process whose protocol is
 * described in {@code guard.sh}. Thread-safe.
 */
public final class CommandProcess {

    private static final Logger LOG = PlainTextLogger.of(CommandProcess.class);

    /** How long a command has to exit when it is cancelled, or has reached its time limit. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final long SIGNAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int POLLS_PER_RETRY = 10;
    private static final int BUFFER_BYTES = 8 << 10;

    /**
     * The minimum amount of output that is buffered, even if the job keeps none, because the output explains why a
     * command cannot start.
     */
    private static final int MESSAGE_BYTES = 1 << 10;

    private static final int KILLED = 137;

    /**
     * A program with its arguments.
     *
     * @param variables environment variables, in addition to the job's variables
     * @param directory the job's private directory, which is the working directory unless the job names another
     * @param scratch an existing directory that only this command uses
     */
    public record Invocation(List<String> command, Map<String, String> variables, Path directory, Path scratch) {}

    private final Process guard;
    private final GuardReplies replies;
    private final boolean hasNamespaces;
    private final Invocation invocation;
    private final Path workingDirectory;
    private final Path directory;
    private final Optional<PathMatcher> checkpoints;
    private final int outputBytes;
    private final OutputTail tail;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Integer> exited = new CompletableFuture<>();
    private final CompletableFuture<ExitStatus> ended = new CompletableFuture<>();

    /** Completes with a reason when the command must be ended, or with an empty string when it has exited by itself. */
    private final CompletableFuture<String> end = new CompletableFuture<>();

    /** Serializes the signals that pause the command and the signals that end it. */
    private final ReentrantLock lock = new ReentrantLock();

    private final long createdNanos = System.nanoTime();

    /** The time at which the processes are killed, relative to {@link #createdNanos}. */
    private final AtomicLong killAfterNanos = new AtomicLong(Long.MAX_VALUE);

    private volatile boolean wasGentle;
    private volatile boolean isPaused;
    private volatile boolean isHeld;

    private CommandProcess(JobSpec spec, Invocation invocation, Containment.Launcher launcher, Process guard) {
        this.guard = guard;
        this.replies = new GuardReplies(guard.getInputStream());
        this.hasNamespaces = launcher.hasNamespaces();
        this.invocation = invocation;
        this.workingDirectory = spec.directory().map(Path::of).orElse(invocation.directory());
        this.directory = launcher.directory(invocation.directory());
        this.checkpoints = spec.checkpoint().map(CheckpointPolicy::matcher);
        this.outputBytes = spec.limits().outputBytes();
        this.tail = new OutputTail(Math.max(MESSAGE_BYTES, outputBytes));
    }

    /**
     * Starts a command with the directory, environment variables and limits of a job. Blocks until the command is
     * running.
     *
     * @throws IOException if this machine cannot start the command, for example because the directory does not exist.
     *     The command has then not run
     */
    public static CommandProcess start(Job job, Invocation invocation, Containment.Launcher launcher)
            throws IOException {
        Files.createDirectories(invocation.scratch().resolve("tmp"));
        Process guard = launcher.guard(
                        invocation.directory(),
                        invocation.scratch(),
                        startScript(job, invocation, launcher),
                        invocation.command())
                .start();
        try {
            return supervise(new CommandProcess(job.spec(), invocation, launcher, guard), job.spec());
        } catch (Error e) {
            // Nobody would watch the command. The guard kills it when its input ends.
            guard.getOutputStream().close();
            throw e;
        }
    }

    private static CommandProcess supervise(CommandProcess run, JobSpec spec) throws IOException {
        Thread reader = Daemons.start(run::readOutput, "consort-job-output");
        Daemons.start(FullHeap.retrying(run::readReplies), "consort-job-guard");
        if (!run.hasStarted(START_TIMEOUT)) {
            run.finish(reader);
        }
        // Check again, because the command may have started just before its guard was killed.
        if (!run.hasStarted(GRACE)) {
            throw new IOException("it can't start the command: "
                    + run.tail.output(MESSAGE_BYTES).text().lines().findFirst().orElse("its guard does not answer"));
        }
        long startedNanos = System.nanoTime();
        Daemons.start(
                FullHeap.retrying(() -> {
                    spec.limits().time().ifPresent(time -> run.limit(time, startedNanos));
                    run.watch(reader);
                }),
                "consort-job");
        return run;
    }

    private boolean hasStarted(Duration timeout) {
        return Blocking.awaitUninterruptibly(started, timeout.toNanos()) && started.getNow(false);
    }

    private static String startScript(Job job, Invocation invocation, Containment.Launcher launcher) {
        JobSpec spec = job.spec();
        Job.Attempt attempt = job.attempt().orElseThrow();
        Map<String, String> variables = new TreeMap<>(Map.of(
                "CONSORT_JOB", spec.id(),
                "CONSORT_RANKS", String.valueOf(spec.ranks()),
                "CONSORT_ATTEMPT", String.valueOf(attempt.number()),
                "CONSORT_TOKEN", String.valueOf(attempt.token()),
                // Give each command its own TMPDIR, because programs name temporary files after their process ID, which
                // is not unique across PID namespaces.
                "TMPDIR", launcher.scratch(invocation.scratch()).resolve("tmp").toString()));
        variables.putAll(spec.environment());
        variables.putAll(invocation.variables());
        List<String> steps = new ArrayList<>();
        steps.add("cd "
                + quote(spec.directory()
                        .orElse(launcher.directory(invocation.directory()).toString())));
        spec.limits().cpu().ifPresent(cpu -> steps.add("ulimit -t " + cpu.toSeconds()));
        if (spec.limits().memoryBytes() > 0) {
            steps.add("ulimit -v " + Math.max(1, spec.limits().memoryBytes() >> 10));
        }
        variables.forEach((name, value) -> steps.add("export " + quote(name + "=" + value)));
        return String.join(" && ", steps) + " || exit\n";
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Waits for the time limit on the caller's thread, because the JDK's timer loses a task if the heap is full. */
    private void limit(Duration time, long startedNanos) {
        if (!Blocking.awaitUninterruptibly(
                end, TimeUnit.NANOSECONDS.convert(time) - (System.nanoTime() - startedNanos))) {
            end("killed at its time limit of " + time.toMillis() / 1000.0 + " s", GRACE);
        }
    }

    /** Returns a future that completes, on a separate thread, when the command and all its processes have ended. */
    public CompletableFuture<ExitStatus> ended() {
        return ended;
    }

    /**
     * Sends SIGTERM to all processes, at a moment when none of them is writing a checkpoint, and kills the processes
     * that are left after the grace period. A later call can only shorten the grace period. Does not block.
     */
    public void end(String why, Duration grace) {
        killAfterNanos.accumulateAndGet(System.nanoTime() - createdNanos + grace.toNanos(), Math::min);
        end.complete(why);
    }

    /** Returns true if the command has ended, or is being ended. */
    public boolean isEnding() {
        return end.isDone();
    }

    /**
     * Returns true if no process received SIGTERM or SIGKILL while it was writing a checkpoint. Meaningful only after
     * {@link #end}.
     */
    public boolean wasGentle() {
        return wasGentle;
    }

    /** Returns the command's output so far. */
    public JobOutput output() {
        return tail.output(outputBytes);
    }

    /**
     * Returns a file that matches the job's checkpoint pattern and that one of the processes has open for writing, if
     * there is one.
     */
    public Optional<Path> openCheckpoint() throws IOException {
        return tree().filesBeingWritten().stream()
                .filter(file -> file.startsWith(directory))
                .map(directory::relativize)
                .filter(file ->
                        checkpoints.filter(pattern -> pattern.matches(file)).isPresent())
                .findFirst();
    }

    /**
     * Stops all processes with SIGSTOP. Returns true if they are stopped and none of them is writing a checkpoint. They
     * stay stopped until {@link #resume}, which must be called whatever the result, or until the command
     * {@linkplain #isEnding is ending}.
     */
    public boolean pause() throws IOException {
        isPaused = true;
        return signalUnlessEnding("STOP") && isQuiet();
    }

    /** Resumes the command after it was paused. */
    public void resume() {
        isPaused = false;
        if (update()) {
            try {
                awaitStopped(false);
            } catch (IOException e) {
                LOG.debug("can't tell whether a job has resumed", e);
            }
        }
    }

    /**
     * Keeps all processes stopped, or lets them continue, independently of any {@link #pause}. A command that is ending
     * is not stopped. Does not block.
     */
    public void hold(boolean isWanted) {
        if (isWanted || isHeld) {
            isHeld = isWanted;
            update();
        }
    }

    /**
     * Returns true if all processes of the command are stopped. A process that is in a long write stops only when the
     * write returns.
     */
    public boolean isStopped() throws IOException {
        ProcessTree tree = tree();
        return tree.processes().isEmpty() || tree.isStopped();
    }

    /**
     * Sends SIGSTOP or SIGCONT, depending on whether the command is paused or held. Returns true if it has sent
     * SIGCONT.
     */
    private boolean update() {
        lock.lock();
        try {
            boolean stops = isHeld || isPaused;
            return signalUnlessEnding(stops ? "STOP" : "CONT") && !stops;
        } finally {
            lock.unlock();
        }
    }

    private boolean isQuiet() throws IOException {
        return awaitStopped(true) && openCheckpoint().isEmpty();
    }

    /**
     * Waits until all processes are stopped, or running again if {@code wanted} is false, and returns false after a
     * timeout. A process may never stop, because it can be waiting for a disk, or for a child that was stopped before
     * it could execute its program.
     */
    private boolean awaitStopped(boolean wanted) throws IOException {
        long beganNanos = System.nanoTime();
        while (true) {
            ProcessTree tree = tree();
            if (tree.processes().isEmpty() || tree.isStopped() == wanted) {
                // List the processes again, because a process may have started a child just before it stopped.
                if (!wanted || tree.equals(tree())) {
                    return true;
                }
            } else if (System.nanoTime() - beganNanos > SIGNAL_NANOS) {
                return false;
            } else if (wanted) {
                // Repeat the signal, because without a PID namespace, the guard can miss a new process.
                signalUnlessEnding("STOP");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private ProcessTree tree() throws IOException {
        return ProcessTree.under(guard.pid(), hasNamespaces);
    }

    private boolean signalUnlessEnding(String name) {
        lock.lock();
        try {
            if (!isEnding()) {
                signal(name);
            }
            return !isEnding();
        } finally {
            lock.unlock();
        }
    }

    private void signal(String name) {
        lock.lock();
        try {
            guard.getOutputStream().write((name + "\n").getBytes(StandardCharsets.US_ASCII));
            guard.getOutputStream().flush();
        } catch (IOException e) {
            // The guard process has exited, so the command has ended too.
        } finally {
            lock.unlock();
        }
    }

    private void watch(Thread reader) {
        String why = Blocking.join(end);
        try {
            wasGentle = !why.isEmpty() && terminate();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the processes of a job can't be watched, and are killed: {}", e.toString());
        } finally {
            // This also kills the processes that the command has left running in the background.
            finish(reader);
            OptionalInt code = why.isEmpty() ? OptionalInt.of(exited.getNow(KILLED)) : OptionalInt.empty();
            ended.complete(new ExitStatus(code, code.isPresent() ? explain(code.getAsInt()) : why, output()));
        }
    }

    private String explain(int exitCode) {
        return WindowsScripts.explain(invocation.command(), workingDirectory, invocation.directory(), exitCode != 0);
    }

    /**
     * Sends SIGTERM, and waits for the processes to exit. Returns true if no checkpoint was left half written. A
     * checkpoint that is being written may be finished during the first half of the grace period.
     */
    private boolean terminate() throws IOException {
        long beganNanos = System.nanoTime();
        if (leftNanos() <= 0) {
            return false;
        }
        boolean isQuiet = checkpoints.isEmpty() || stopQuietly();
        while (!isQuiet && leftNanos() > System.nanoTime() - beganNanos) {
            signal("CONT");
            awaitStopped(false);
            LockSupport.parkNanos(POLLS_PER_RETRY * POLL_NANOS);
            isQuiet = stopQuietly();
        }
        // Send SIGTERM before SIGCONT, so that a stopped process receives SIGTERM before it can open another file.
        signal("TERM");
        signal("CONT");
        // Wait for all processes, because a script may exit before the programs that it has started.
        while (!exited.isDone() || !tree().processes().isEmpty()) {
            if (leftNanos() <= 0) {
                return isQuiet && checkpoints.isPresent() && stopQuietly();
            }
            LockSupport.parkNanos(POLLS_PER_RETRY * POLL_NANOS);
        }
        return isQuiet;
    }

    private boolean stopQuietly() {
        signal("STOP");
        try {
            return isQuiet();
        } catch (IOException cannotTell) {
            return false;
        }
    }

    private long leftNanos() {
        return killAfterNanos.get() - (System.nanoTime() - createdNanos);
    }

    /** Kills the command's processes, and waits for a limited time until they have exited. */
    private void finish(Thread reader) {
        lock.lock();
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            // The guard process has exited already.
        } finally {
            lock.unlock();
        }
        try {
            if (!guard.waitFor(GRACE.toSeconds(), TimeUnit.SECONDS)) {
                // The guard has not exited, because it is stopped or blocked on a file system.
                guard.toHandle().descendants().forEach(ProcessHandle::destroyForcibly);
                guard.destroyForcibly();
            }
            if (guard.waitFor(GRACE.toSeconds(), TimeUnit.SECONDS) && guard.exitValue() != 0 && !hasNamespaces) {
                killOrphans();
            }
            // Limit the wait, because without a PID namespace, a process that has escaped the guard may never close the
            // output.
            reader.join(GRACE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Kills the processes that remain after the guard has died; without a PID namespace, the command can kill its
     * guard. The guard's process ID still identifies them, because the ID is not reused while the guard's session has
     * members.
     */
    private void killOrphans() {
        try {
            long beganNanos = System.nanoTime();
            for (ProcessTree left = tree();
                    !left.processes().isEmpty() && System.nanoTime() - beganNanos < SIGNAL_NANOS;
                    left = tree()) {
                left.processes()
                        .forEach(process -> ProcessHandle.of(
                                        Long.parseLong(process.getFileName().toString()))
                                .ifPresent(ProcessHandle::destroyForcibly));
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the processes of a job may have survived it: {}", e.toString());
        }
    }

    private void readReplies() {
        int code = KILLED;
        try {
            started.complete("started".equals(replies.line(0)));
            String line = replies.line(1);
            if (line.matches("exit \\d{1,3}")) {
                code = Integer.parseInt(line.substring("exit ".length()));
            }
            guard.getInputStream().close();
        } catch (IOException e) {
            started.complete(false);
        }
        exited.complete(code);
        end.complete("");
    }

    private void readOutput() {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = guard.getErrorStream()) {
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                try {
                    tail.write(buffer, length);
                } catch (OutOfMemoryError e) {
                    // This part of the output is lost. Closing the pipe would kill the command.
                }
            }
        } catch (IOException e) {
            // The JDK has closed the pipe because the process has ended: there is no more to read.
            return;
        }
    }
}
