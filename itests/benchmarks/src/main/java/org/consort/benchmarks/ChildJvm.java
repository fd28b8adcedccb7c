package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A JVM that was started for a run. It takes commands line by line, and answers line by line. */
final class ChildJvm {

    private final Process process;
    private final PrintStream commands;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    private ChildJvm(Process process) {
        this.process = process;
        this.commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "answers");
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * Starts a JVM with this JVM's executable and class path.
     *
     * @param errors where its standard error goes
     */
    static ChildJvm start(Class<?> main, List<String> flags, List<String> arguments, File errors) throws IOException {
        return start(command(main, flags, arguments), errors);
    }

    /** Starts a command that execs a JVM. */
    static ChildJvm start(List<String> command, File errors) throws IOException {
        return new ChildJvm(new ProcessBuilder(command).redirectError(errors).start());
    }

    /** The command line of a JVM with this JVM's executable and class path. */
    static List<String> command(Class<?> main, List<String> flags, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(commonFlags());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return command;
    }

    void send(String command) {
        commands.println(command);
    }

    /**
     * The rest of the next line that begins with this word; others are skipped.
     *
     * @throws IOException if none comes in time, or the process says that it failed
     */
    String await(String word, Duration limit) throws IOException, InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            String line = answers.poll(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            if (line == null) {
                throw new IOException("no " + word + " in " + limit.toMillis() + " ms");
            }
            if (line.startsWith("FAILED")) {
                throw new IOException("member " + line);
            }
            if (line.equals(word) || line.startsWith(word + " ")) {
                return line.substring(word.length()).trim();
            }
        }
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    /** Kills it with SIGKILL, and waits until it has exited. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /**
     * Suspends it and its child processes for the given time, as a VM migration or swapping would. Uses signals, so it
     * works only on Unix.
     */
    void freeze(Duration time) throws IOException, InterruptedException {
        signal("-STOP");
        Await.sleepUntil(System.nanoTime() + time.toNanos());
        signal("-CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        String pids = Stream.concat(Stream.of(handle()), process.descendants())
                .map(each -> String.valueOf(each.pid()))
                .collect(Collectors.joining(" "));
        // Use the shell builtin, because not every machine has a kill executable.
        Process kill = new ProcessBuilder("sh", "-c", "kill " + name + " " + pids).start();
        if (kill.waitFor() != 0) {
            throw new IOException("kill " + name + " did not work");
        }
    }

    private void read() {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.add(line);
            }
            answers.add("FAILED: process ended");
        } catch (IOException e) {
            answers.add("FAILED: " + e);
        }
    }

    private static List<String> commonFlags() {
        List<String> flags = new ArrayList<>(List.of(
                "-Djava.net.preferIPv4Stack=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"));
        if (Runtime.version().feature() >= 24) {
            flags.add("--enable-native-access=ALL-UNNAMED");
            flags.add("--sun-misc-unsafe-memory-access=allow");
        }
        return flags;
    }
}
