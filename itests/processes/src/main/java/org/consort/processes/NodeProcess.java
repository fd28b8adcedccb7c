package org.consort.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A running {@link Program}. It reads commands from standard input and responds on standard output, line by line. */
public final class NodeProcess implements AutoCloseable {

    private static final String FAILED = "FAILED";

    private final Process process;
    private final PrintStream commands;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    NodeProcess(Process process, Consumer<String> listener) {
        this.process = process;
        this.commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        Thread reader = new Thread(() -> read(listener.andThen(lines::add)), "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Consumer<String> listener) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(listener);
            lines.add(FAILED + ": it has ended");
        } catch (IOException | RuntimeException e) {
            lines.add(FAILED + ": " + e);
        }
    }

    public Process process() {
        return process;
    }

    /** Sends a line. If the process has ended, the next {@link #await} reports that. */
    public void send(String command) {
        commands.println(command);
    }

    /** Sends a command, waits for the output line that begins with the command, and returns the rest of that line. */
    public String ask(String command) throws IOException, InterruptedException {
        send(command);
        return await(command, Duration.ofSeconds(30));
    }

    /**
     * Returns the rest of the next line that begins with this word. Other lines are skipped.
     *
     * @throws IOException on a timeout, or if the process ends or prints a line that begins with {@code FAILED}
     */
    public String await(String word, Duration limit) throws IOException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            String line = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) {
                throw new IOException("no " + word + " in " + limit.toMillis() + " ms");
            } else if (line.startsWith(FAILED)) {
                throw new IOException("process " + line);
            } else if (line.equals(word) || line.startsWith(word + " ")) {
                return line.substring(word.length()).trim();
            }
        }
    }

    /** Suspends the process and its descendants for this time, as a VM migration would. */
    public void freeze(Duration time) throws IOException, InterruptedException {
        ProcessHandle[] all = withDescendants(process.toHandle()).toArray(ProcessHandle[]::new);
        signal("STOP", all);
        Await.elapse(time);
        signal("CONT", all);
    }

    static Stream<ProcessHandle> withDescendants(ProcessHandle process) {
        return Stream.concat(Stream.of(process), process.descendants());
    }

    /** Sends a signal such as {@code STOP} or {@code CONT}. Unix only. */
    public static void signal(String name, ProcessHandle... processes) throws IOException, InterruptedException {
        List<Long> pids = Stream.of(processes).map(ProcessHandle::pid).toList();
        // The shell's builtin, because not every machine has a kill executable.
        Program.of("sh", "-c", "kill -" + name + " \"$@\"", "sh", pids).run().expect(0);
    }

    /** Sends SIGTERM, and waits until the process has ended. */
    public void stop() {
        process.toHandle().destroy();
        Await.until("the end of " + process, () -> !process.isAlive());
    }

    /** Sends SIGKILL, and waits until the process has ended. Its crash reporter keeps running. */
    @Override
    public void close() {
        // Unlike Process.destroyForcibly, this keeps the output that has not been read yet.
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
