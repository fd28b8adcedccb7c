package org.consort.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;

/** Measures the hardware limit: round trips or a stream between two processes, without any product. */
final class RawRun {

    private static final List<String> FLAGS = List.of("-Xms256m", "-Xmx256m", "-XX:+UseG1GC", "-XX:+AlwaysPreTouch");
    private static final Duration TO_START = Duration.ofSeconds(15);
    private static final int LARGEST = 1 << 17;

    private final RawWork work;
    private final int size;
    private final Options options;
    private final RunFolders folders;

    private RawRun(RawWork work, int size, Options options, RunFolders folders) {
        this.work = work;
        this.size = size;
        this.options = options;
        this.folders = folders;
    }

    /**
     * Reads {@code WORK SIZE [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    static RawRun of(List<String> words, RunFolders folders) {
        if (words.size() < 2) {
            throw new IllegalArgumentException("raw WORK SIZE [k=v...] is needed");
        }
        int size = Integer.parseInt(words.get(1));
        if (size < 1 || size > LARGEST) {
            throw new IllegalArgumentException(size + " is not between 1 and " + LARGEST);
        }
        Options options = Options.of(words.subList(2, words.size())).only("warm", "meas");
        return new RawRun(RawWork.named(words.get(0)), size, options, folders);
    }

    ResultLine run() throws IOException, InterruptedException {
        folders.create();
        int port = RunFolders.freePorts(1);
        long warm = options.number("warm", 3000) * 1_000_000;
        long measured = options.number("meas", 5000) * 1_000_000;
        ProcessCluster both = ProcessCluster.onLoopback();
        try {
            both.start(end("server", port, List.of()));
            both.get(0).await("READY", TO_START);
            both.start(end("client", port, List.of(String.valueOf(measured))));
            both.get(1).await("READY", TO_START);
            List<ProcessHandle> processes = both.processes();
            long from = System.nanoTime() + warm;
            both.get(1).send("GO " + from);
            Await.sleepUntil(from);
            CpuLoad before = CpuLoad.now(processes);
            Await.sleepUntil(from + measured);
            CpuLoad after = CpuLoad.now(processes);
            return head().addAll(ResultLine.parse(both.get(1).await("RESULT", TO_START)))
                    .addAll(after.since(before, measured));
        } finally {
            both.close();
            folders.remove();
        }
    }

    private ResultLine head() {
        ResultLine line =
                new ResultLine().add("peer", "raw").add("work", work.word()).add("size", size);
        options.words().forEach(line::add);
        return line;
    }

    private Program end(String role, int port, List<String> times) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of(role, work.word(), String.valueOf(size), String.valueOf(port)));
        arguments.addAll(times);
        return MemberProcesses.jvm(
                RawEnd.class,
                FLAGS,
                arguments,
                folders.logs().resolve("raw-" + role + ".err").toFile());
    }
}
