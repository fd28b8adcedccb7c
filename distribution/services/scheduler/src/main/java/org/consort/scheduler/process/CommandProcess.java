package org.consort.scheduler.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.internal.Daemons;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.spi.Blocking;

/**
 * A running command with all its processes. A shell sets the limits, and then executes the command in its place. If it can't set a limit, it ends
 * with exit code 125 and its error message. Thread-safe.
 */
public final class CommandProcess {

    private static final long GRACE_SECONDS = 5;
    private static final int BUFFER_BYTES = 8 << 10;

    /** A program with its arguments, and the variables that it gets in addition to those of its job. */
    public record Invocation(List<String> command, Map<String, String> variables) {}

    private final Process process;
    private final ProcessTree tree;
    private final OutputTail tail;

    /** Completes with a reason when the command has to be ended, or with an empty text when it has ended by itself. */
    private final CompletableFuture<String> end = new CompletableFuture<>();

    private CommandProcess(Process process, ProcessTree tree, JobLimits limits) {
        this.process = process;
        this.tree = tree;
        this.tail = new OutputTail(limits.outputBytes());
    }

    /**
     * Starts a command with the directory, variables and limits of a job.
     *
     * @param tree to which it will belong
     * @param ended completes, on a separate thread, when the command and all its processes have ended
     * @throws IOException if it can't be started, for example because the directory does not exist
     */
    public static CommandProcess begin(
            Job job, Invocation invocation, ProcessTree tree, CompletableFuture<ExitStatus> ended) throws IOException {
        JobSpec spec = job.spec();
        ProcessBuilder builder = new ProcessBuilder(commandOf(spec, invocation));
        spec.directory().map(File::new).ifPresent(builder::directory);
        builder.environment().put("CONSORT_JOB", spec.id());
        builder.environment().put("CONSORT_RANKS", String.valueOf(spec.ranks()));
        job.attempt().ifPresent(attempt -> {
            builder.environment().put("CONSORT_ATTEMPT", String.valueOf(attempt.number()));
            builder.environment().put("CONSORT_TOKEN", String.valueOf(attempt.token()));
        });
        builder.environment().putAll(spec.environment());
        builder.environment().putAll(invocation.variables());
        tree.adopt(builder);
        builder.redirectInput(new File("/dev/null")).redirectErrorStream(true);
        CommandProcess run = new CommandProcess(builder.start(), tree, spec.limits());
        run.watch(spec.limits(), ended);
        return run;
    }

    /** The command runs in its own session, so that Ctrl-C in the container's terminal does not interrupt its jobs. */
    static List<String> commandOf(JobSpec spec, Invocation invocation) {
        StringBuilder limits = new StringBuilder();
        spec.limits().cpu().ifPresent(cpu -> limits.append(limit("-t", cpu.toSeconds())));
        if (spec.limits().memoryBytes() > 0) {
            limits.append(limit("-v", Math.max(1, spec.limits().memoryBytes() >> 10)));
        }
        List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", limits + "exec \"$@\"", "consort-job"));
        command.addAll(invocation.command());
        return command;
    }

    private static String limit(String option, long value) {
        return "ulimit " + option + " " + value + " || exit 125\n";
    }

    private void watch(JobLimits limits, CompletableFuture<ExitStatus> ended) {
        var unused = process.onExit().thenRun(() -> end.complete(""));
        limits.time()
                .ifPresent(time -> end.completeOnTimeout(
                        "killed at its time limit of " + time.toMillis() / 1000.0 + " s",
                        time.toMillis(),
                        TimeUnit.MILLISECONDS));
        Thread reader = start("consort-job-output", this::read);
        start("consort-job", () -> {
            try {
                ended.complete(await(reader));
            } catch (InterruptedException | RuntimeException e) {
                ended.completeExceptionally(e);
            }
        });
    }

    /** Ends the command and all processes that it has started: asks them to end, and kills them after five seconds. */
    public void end(String why) {
        end.complete(why);
    }

    /** The output so far. */
    public JobOutput output() {
        return tail.output();
    }

    private ExitStatus await(Thread reader) throws InterruptedException {
        String why = Blocking.join(end);
        if (!why.isEmpty()) {
            tree.terminate();
            tree.awaitEnd(GRACE_SECONDS);
        }
        // Also ends what the command has left in the background, which may keep the output open.
        tree.kill();
        int code = process.waitFor();
        // A process that has removed the mark may never close the output, so the wait is limited.
        reader.join(TimeUnit.SECONDS.toMillis(GRACE_SECONDS));
        return new ExitStatus(why.isEmpty() ? OptionalInt.of(code) : OptionalInt.empty(), why, tail.output());
    }

    private void read() {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = process.getInputStream()) {
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                tail.write(buffer, length);
            }
        } catch (IOException e) {
            // The JDK has closed the pipe because the process has ended: there is no more to read.
            return;
        }
    }

    private static Thread start(String name, Runnable task) {
        return Daemons.start(task, name);
    }
}
