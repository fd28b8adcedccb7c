package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * For how long all threads of a JVM were stopped, for garbage collection or another reason, according to the log file
 * that each JVM writes.
 */
final class Safepoints {

    /**
     * A line of JDK 17 or 25: when the stop was over, by the clock of {@link System#nanoTime}, and how long it took.
     */
    private static final Pattern STOP = Pattern.compile("\\[(\\d+)ns].* Total: +(\\d+) ns.*");

    private Safepoints() {}

    /** The flag that makes a JVM log its safepoints to a file, which is emptied first. */
    static String flag(Path file) {
        return "-Xlog:safepoint=info:file=" + file + ":timenanos:filecount=0";
    }

    /**
     * The keys stopped_ms and stopped_max_ms: the longest total time that one of the JVMs was stopped, and the longest
     * single stop.
     */
    static ResultLine between(List<Path> files, long fromNanos, long untilNanos) throws IOException {
        long most = 0;
        long longest = 0;
        for (Path file : files) {
            try (Stream<String> lines = Files.lines(file)) {
                long[] stops = stops(lines, fromNanos, untilNanos);
                most = Math.max(most, LongStream.of(stops).sum());
                longest = Math.max(longest, LongStream.of(stops).max().orElse(0));
            }
        }
        return new ResultLine().add("stopped_ms", most / 1e6, 1).add("stopped_max_ms", longest / 1e6, 1);
    }

    private static long[] stops(Stream<String> lines, long fromNanos, long untilNanos) {
        return lines.map(STOP::matcher)
                .filter(Matcher::matches)
                .filter(stop -> {
                    long over = Long.parseLong(stop.group(1));
                    return over >= fromNanos && over <= untilNanos;
                })
                .mapToLong(stop -> Long.parseLong(stop.group(2)))
                .toArray();
    }
}
