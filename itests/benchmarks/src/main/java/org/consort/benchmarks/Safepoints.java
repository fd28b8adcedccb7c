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
 * Reads the JVMs' safepoint logs to find out how long all threads of a JVM were stopped, for garbage collection or
 * another reason.
 */
final class Safepoints {

    /**
     * Matches a safepoint log line of JDK 17 or 25. The groups are the time at which the stop ended, on the clock of
     * {@link System#nanoTime}, and its duration.
     */
    private static final Pattern STOP = Pattern.compile("\\[(\\d+)ns].* Total: +(\\d+) ns.*");

    private Safepoints() {}

    /** The flag that makes a JVM log its safepoints to a file, which is emptied first. */
    static String flag(Path file) {
        return "-Xlog:safepoint=info:file=" + file + ":timenanos:filecount=0";
    }

    /**
     * Returns two figures for the interval: {@code stopped_ms}, the longest total time for which any one JVM was
     * stopped, and {@code stopped_max_ms}, the longest single stop.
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
