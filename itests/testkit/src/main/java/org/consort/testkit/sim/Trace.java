package org.consort.testkit.sim;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/** An optional log of the most recent events of a run. */
public final class Trace {

    private final int limit;
    private final ArrayDeque<String> lines = new ArrayDeque<>();

    private Trace(int limit) {
        this.limit = limit;
    }

    /** Returns a disabled trace, which records nothing and has no overhead. */
    public static Trace none() {
        return new Trace(0);
    }

    /** Returns a trace that keeps the given number of most recent lines. */
    public static Trace last(int lines) {
        return new Trace(lines);
    }

    /** Adds a line. The supplier is called only if tracing is on. */
    public void add(long nowNanos, Supplier<String> line) {
        if (limit > 0) {
            if (lines.size() == limit) {
                lines.remove();
            }
            long micros = nowNanos / 1000;
            lines.add(String.format("%5d.%03d ", micros / 1000, micros % 1000) + line.get());
        }
    }

    /** The lines kept, oldest first. */
    public List<String> lines() {
        return List.copyOf(lines);
    }
}
