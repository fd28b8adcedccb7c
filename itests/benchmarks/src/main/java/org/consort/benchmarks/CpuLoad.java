package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The CPU time used so far by the machine, in kernel ticks, and by some of its processes, in nanoseconds.
 *
 * @param known false where there is no {@code /proc/stat}
 */
public record CpuLoad(
        boolean known, long user, long system, long irq, long idle, long steal, long oursNanos, long driverNanos) {

    /** In the file {@code stat} of a process or thread, the index of its user time among the fields after its name. */
    static final int OWN_TIMES = 11;

    /** The index of the user time of a process's children that have ended. */
    private static final int CHILDREN_TIMES = 13;

    /** Linux reports processor time in hundredths of a second. */
    private static final long TICK_NANOS = 10_000_000;

    private static final Path STAT = Path.of("/proc/stat");

    public static CpuLoad now(List<ProcessHandle> ours) throws IOException {
        long nanos = ours.stream().mapToLong(CpuLoad::cpuNanos).sum();
        long driver = cpuNanos(ProcessHandle.current());
        if (!Files.isReadable(STAT)) {
            return new CpuLoad(false, 0, 0, 0, 0, 0, nanos, driver);
        }
        String[] words = Files.readAllLines(STAT).get(0).trim().split("\\s+");
        long[] ticks = new long[8];
        for (int i = 0; i < ticks.length; i++) {
            ticks[i] = Long.parseLong(words[i + 1]);
        }
        // The columns of /proc/stat are user, nice, system, idle, iowait, irq, softirq and steal.
        return new CpuLoad(
                true, ticks[0] + ticks[1], ticks[2], ticks[5] + ticks[6], ticks[3] + ticks[4], ticks[7], nanos, driver);
    }

    /** Returns the processor time of the child processes of this JVM that have ended. Linux only. */
    public static long endedChildrenNanos() throws IOException {
        return statNanos(Files.readString(Path.of("/proc/self/stat")), CHILDREN_TIMES);
    }

    /** Returns the sum of the user time at this index of a {@code stat} file, and the system time that follows it. */
    static long statNanos(String stat, int index) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[index]) + Long.parseLong(fields[index + 1])) * TICK_NANOS;
    }

    /** Returns the average number of cores that the processes have used since the earlier sample. */
    double coresSince(CpuLoad before, double nanos) {
        return (oursNanos - before.oursNanos) / nanos;
    }

    /**
     * Returns the machine's CPU usage since the earlier sample. The key {@code other_cores} is the usage of processes
     * that are not part of the run.
     */
    ResultLine since(CpuLoad before, double nanos) {
        ResultLine line = new ResultLine().add("cpu_cores", coresSince(before, nanos), 2);
        if (!known) {
            return line.add("other_cores", "unknown");
        }
        double busy = (double) (user - before.user) + (system - before.system) + (irq - before.irq);
        double all = Math.max(1, busy + (idle - before.idle) + (steal - before.steal));
        double run = (oursNanos - before.oursNanos + driverNanos - before.driverNanos) / nanos;
        double other = Runtime.getRuntime().availableProcessors() * busy / all - run;
        return line.add("other_cores", Math.max(0, other), 2)
                .add("steal", (steal - before.steal) / all, 3)
                .add("idle", (idle - before.idle) / all, 3)
                .add("user", (user - before.user) / all, 3)
                .add("sys", (system - before.system) / all, 3)
                .add("irq", (irq - before.irq) / all, 3);
    }

    private static long cpuNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    }
}
