package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The processor time that the JIT compiler threads of some JVMs have used so far. It is read from Linux's
 * {@code /proc}, because {@code CompilationMXBean} reports elapsed time, which includes the wait for a processor.
 *
 * @param nanosByThread the processor time of each compiler thread, by its folder in {@code /proc}
 */
public record CompilerLoad(Map<Path, Long> nanosByThread) {

    /** Reads the compiler threads of these processes. The result is empty on other systems than Linux. */
    public static CompilerLoad now(List<ProcessHandle> processes) {
        Map<Path, Long> nanos = new HashMap<>();
        for (ProcessHandle process : processes) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
                threads.forEach(thread -> read(thread, nanos));
            } catch (IOException endedOrNotLinux) {
                // Skip the process, because it has ended or this system is not Linux.
            }
        }
        return new CompilerLoad(nanos);
    }

    private static void read(Path thread, Map<Path, Long> into) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            if (stat.contains(" CompilerThre")) {
                into.put(thread, CpuLoad.statNanos(stat, CpuLoad.OWN_TIMES));
            }
        } catch (IOException threadEnded) {
            // A thread that has ended uses no more processor time.
        }
    }

    /** Returns true if any JIT compiler thread was found. */
    public boolean isKnown() {
        return !nanosByThread.isEmpty();
    }

    /** Returns the processor time that the compiler threads have used since an earlier sample. */
    public long nanosSince(CompilerLoad before) {
        return nanosByThread.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - before.nanosByThread.getOrDefault(thread.getKey(), 0L))
                .sum();
    }
}
