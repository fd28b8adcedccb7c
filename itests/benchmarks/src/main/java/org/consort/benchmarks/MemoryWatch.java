package org.consort.benchmarks;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.consort.processes.Await;

/**
 * Samples this process's memory periodically: the live heap after a full collection, and the resident set size. A
 * collection pauses the member, so runs with and without sampling are not comparable.
 */
final class MemoryWatch {

    private static final int MEBI = 1 << 20;

    private final List<Long> live = new ArrayList<>();
    private final List<Long> resident = new ArrayList<>();

    /** The total bytes that the live threads have allocated. */
    static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
    }

    /** Samples the memory usage at the given interval, from {@code fromNanos} until {@code untilNanos}. */
    void watch(long fromNanos, long untilNanos, long intervalNanos) {
        for (long at = fromNanos; at <= untilNanos; at += intervalNanos) {
            Await.sleepUntil(at);
            sample();
        }
    }

    private void sample() {
        System.gc();
        live.add(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MEBI);
        resident.add(resident());
    }

    /** Returns the resident set size in mebibytes, or 0 if the system does not report it. */
    private static long resident() {
        try {
            return status(ProcessHandle.current(), "VmRSS:") / 1024;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Returns a numeric field of the process's status file in Linux's {@code /proc}. Sizes are in KiB. */
    static long status(ProcessHandle process, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    ResultLine line() {
        return live.isEmpty()
                ? new ResultLine()
                : new ResultLine().add("live_mb", commaSeparated(live)).add("rss_mb", commaSeparated(resident));
    }

    private static String commaSeparated(List<Long> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
