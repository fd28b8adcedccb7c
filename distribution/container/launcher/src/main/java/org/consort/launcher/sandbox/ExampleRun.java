package org.consort.launcher.sandbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.internal.FileTrees;

/**
 * Runs the example of a guide in three processes, and replaces any process that is killed. Each process receives its
 * number and the ports of all processes, prints one result, and ends when its standard input is closed.
 */
public final class ExampleRun {

    private static final Map<String, String> PROGRAMS = Map.of(
            "control", "RollingUpgrade", "database", "SeatSale", "equilibrium", "StreamReaders", "memory", "HeatedRod");
    private static final int MEMBERS = 3;
    private static final String RESULT = "result: ";
    /** The exit codes after SIGKILL and SIGTERM. */
    private static final Set<Integer> KILLED = Set.of(128 + 9, 128 + 15);
    /** The exit code after Ctrl-C, which may end a member's process before it ends this process. */
    private static final int INTERRUPTED = 128 + 2;

    private final String program;
    private final Path folder = Files.createTempDirectory("consort-example-");
    private final List<String> ports = new ArrayList<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Output> output = new ArrayBlockingQueue<>(1024);
    private volatile boolean isEnding;
    private volatile boolean hasFailed;

    /** A line that a process has printed. The line is absent at the end of the process's output. */
    private record Output(int member, Process process, Optional<String> line) {}

    private ExampleRun(String program) throws IOException {
        this.program = "org.consort.demo.examples." + program;
    }

    /**
     * Runs an example, and returns when all members have the same result. The members' processes end with this JVM.
     *
     * @throws IllegalArgumentException unless the only operand is the name of an example
     * @throws IOException if a member fails, or the results differ
     */
    public static void run(List<String> operands) throws IOException, InterruptedException {
        String program = PROGRAMS.get(String.join(" ", operands));
        if (program == null) {
            throw new IllegalArgumentException(
                    "'example' requires one of " + String.join(", ", new TreeSet<>(PROGRAMS.keySet())));
        }
        ExampleRun run = new ExampleRun(program);
        Runtime.getRuntime().addShutdownHook(new Thread(run::end));
        run.startAll();
        run.supervise();
    }

    private void startAll() throws IOException {
        try (Ports free = new Ports()) {
            while (ports.size() < MEMBERS) {
                ports.add(free.reserve(Optional.empty(), 0));
            }
        }
        for (int member = 0; member < MEMBERS; member++) {
            start(member);
        }
        System.out.println("To see the group recover, run this in another terminal: kill -9 "
                + processes.get(0).pid());
    }

    private void supervise() throws IOException, InterruptedException {
        Map<Integer, String> results = new HashMap<>();
        while (results.size() < MEMBERS) {
            Output next = output.take();
            String name = "member-" + next.member();
            if (isEnding) {
                return;
            } else if (next.line().isPresent()) {
                System.out.println(name + " " + next.line().get());
                next.line().filter(line -> line.startsWith(RESULT)).ifPresent(line -> results.put(next.member(), line));
            } else if (next.process().waitFor() == INTERRUPTED) {
                throw new IOException(name + " was interrupted");
            } else if (!KILLED.contains(next.process().exitValue())) {
                throw failure(name + " ended with exit code " + next.process().exitValue());
            } else if (!results.containsKey(next.member())) {
                System.out.println(name + " was killed; starting a replacement");
                start(next.member());
            }
        }
        if (Set.copyOf(results.values()).size() > 1) {
            throw failure("the members have different results");
        }
        System.out.println("All members have the same result.");
    }

    private IOException failure(String what) {
        hasFailed = true;
        return new IOException(what + "; the logs are in " + folder);
    }

    private void start(int member) throws IOException {
        Path home = folder.resolve("member-" + member);
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dconsort.home=" + home,
                "-Dconsort.data=" + home.resolve("data"),
                "-cp",
                System.getProperty("java.class.path"),
                program,
                String.valueOf(member));
        builder.command().addAll(ports);
        // With this variable, the process logs only errors to the console.
        builder.environment().put("CONSORT_BACKGROUND", "true");
        Process process = builder.redirectErrorStream(true).start();
        processes.add(process);
        System.out.println("member-" + member + " is process " + process.pid());
        new Thread(() -> read(member, process), "output of member-" + member).start();
    }

    private void read(int member, Process process) {
        try (BufferedReader lines = process.inputReader()) {
            Optional<String> line;
            do {
                line = Optional.ofNullable(lines.readLine());
                output.put(new Output(member, process, line));
            } while (line.isPresent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void end() {
        isEnding = true;
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        }
        processes.forEach(process -> process.onExit().join());
        try {
            if (!hasFailed) {
                FileTrees.delete(folder);
            }
        } catch (IOException e) {
            System.err.println("consort: cannot delete " + folder + ": " + e);
        }
    }
}
