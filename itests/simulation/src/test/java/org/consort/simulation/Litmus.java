package org.consort.simulation;

import java.util.List;
import java.util.function.Predicate;

/**
 * A litmus test for a memory model: a small multi-threaded program over a few variables that are initially 0, with a
 * check of its result. The names follow Alglave, Maranget and Tautschnig 2014.
 *
 * @param name the human-readable name
 * @param mode the access mode of the program's reads and writes
 * @param threads the steps of each thread
 * @param anomaly tests the values that the threads have read for the anomaly
 * @param permitted true if the anomaly is allowed, in which case it must be observed; otherwise it must never be
 *     observed
 */
record Litmus(String name, Mode mode, List<List<Step>> threads, Predicate<long[]> anomaly, boolean permitted) {

    /** The variables, which are placed in different lines of a region. */
    static final int X = 0;

    static final int Y = 1;

    /** The access mode of a program's reads and writes. */
    enum Mode {
        PLAIN,
        ORDERED,
        VOLATILE
    }

    /** One step of a thread. */
    sealed interface Step {}

    /** Writes a value. In plain mode, the write is published only by a later release. */
    record Write(int variable, long value) implements Step {}

    /** Reads a shared variable into a register. */
    record Read(int variable, int register) implements Step {}

    /** Writes the value of a register plus one, in the program's mode, and waits for the acknowledgement. */
    record Increment(int variable, int register) implements Step {}

    /** Increments a shared variable atomically, and waits for the acknowledgement. */
    record Add(int variable) implements Step {}

    /** Makes the thread's earlier writes in plain mode visible to the other threads. */
    record Release() implements Step {}

    /** Waits until the thread's writes are acknowledged, and then sends a signal. */
    record Signal() implements Step {}

    /** Waits for this many signals. */
    record Await(int count) implements Step {}

    /** Reads the latest value with a volatile read, regardless of the program's mode. */
    record Final(int variable, int register) implements Step {}

    /** Returns every litmus test program in every access mode. */
    static List<Litmus> all() {
        return java.util.Arrays.stream(Mode.values())
                .flatMap(mode -> List.of(
                        storeBuffering(mode),
                        messagePassing(mode),
                        oneEntry(mode),
                        independentReads(mode),
                        coherence(mode),
                        loadBuffering(mode),
                        causality(mode),
                        stale(mode),
                        lostUpdate(mode),
                        atomicUpdate(mode))
                        .stream())
                .toList();
    }

    /** The anomaly: both threads write, and neither sees the other thread's write. */
    private static Litmus storeBuffering(Mode mode) {
        return new Litmus(
                "store buffering",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Read(Y, 0), new Release()),
                        List.of(new Write(Y, 1), new Read(X, 1), new Release())),
                r -> r[0] == 0 && r[1] == 0,
                mode == Mode.PLAIN);
    }

    /** The anomaly: a reader sees the flag, but not the data that the flag guards. */
    private static Litmus messagePassing(Mode mode) {
        return new Litmus(
                "message passing",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Release(), new Write(Y, 1), new Release()),
                        List.of(new Read(Y, 0), new Read(X, 1))),
                r -> r[0] == 1 && r[1] == 0,
                false);
    }

    /** Like message passing, but the flag and the data are published by a single release. */
    private static Litmus oneEntry(Mode mode) {
        return new Litmus(
                "one entry",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Write(Y, 1), new Release()),
                        List.of(new Read(Y, 0), new Read(X, 1)),
                        List.of(new Read(X, 2), new Read(Y, 3))),
                r -> r[0] == 1 && r[1] == 0 || mode == Mode.PLAIN && r[2] == 1 && r[3] == 0,
                false);
    }

    /** The anomaly: two readers see two writes in different orders. */
    private static Litmus independentReads(Mode mode) {
        return new Litmus(
                "independent reads of independent writes",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Release()),
                        List.of(new Write(Y, 1), new Release()),
                        List.of(new Read(X, 0), new Read(Y, 1)),
                        List.of(new Read(Y, 2), new Read(X, 3))),
                r -> r[0] == 1 && r[1] == 0 && r[2] == 1 && r[3] == 0,
                false);
    }

    /** The anomaly: a reader sees an older value after a newer value. */
    private static Litmus coherence(Mode mode) {
        return new Litmus(
                "coherence",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Release(), new Write(X, 2), new Release()),
                        List.of(new Read(X, 0), new Read(X, 1)),
                        List.of(new Read(X, 2), new Read(X, 3))),
                r -> r[0] > r[1] || r[2] > r[3],
                false);
    }

    /** The anomaly: each thread reads the value that the other thread writes only after its own read. */
    private static Litmus loadBuffering(Mode mode) {
        return new Litmus(
                "load buffering",
                mode,
                List.of(
                        List.of(new Read(X, 0), new Write(Y, 1), new Release()),
                        List.of(new Read(Y, 1), new Write(X, 1), new Release())),
                r -> r[0] == 1 && r[1] == 1,
                false);
    }

    /** The anomaly: a reader sees a write, but not the earlier write that its author had already seen. */
    private static Litmus causality(Mode mode) {
        return new Litmus(
                "write to read causality",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Release()),
                        List.of(new Read(X, 0), new Write(Y, 1), new Release()),
                        List.of(new Read(Y, 1), new Read(X, 2))),
                r -> r[0] == 1 && r[1] == 1 && r[2] == 0,
                false);
    }

    /** The anomaly: a reader does not see a write that has already been acknowledged. */
    private static Litmus stale(Mode mode) {
        return new Litmus(
                "stale read",
                mode,
                List.of(
                        List.of(new Write(X, 1), new Release(), new Signal()),
                        List.of(new Await(1), new Read(X, 0)),
                        List.of(new Await(1), new Read(X, 1))),
                r -> r[0] == 0 || r[1] == 0,
                mode != Mode.VOLATILE);
    }

    /** The anomaly: two increments raise the variable by only one. */
    private static Litmus lostUpdate(Mode mode) {
        return new Litmus(
                "lost update",
                mode,
                List.of(
                        List.of(new Read(X, 0), new Increment(X, 0), new Signal()),
                        List.of(new Read(X, 1), new Increment(X, 1), new Signal()),
                        List.of(new Await(2), new Final(X, 2))),
                r -> r[2] == 1,
                true);
    }

    private static Litmus atomicUpdate(Mode mode) {
        return new Litmus(
                "atomic update",
                mode,
                List.of(
                        List.of(new Add(X), new Signal()),
                        List.of(new Add(X), new Signal()),
                        List.of(new Await(2), new Final(X, 2))),
                r -> r[2] != 2,
                false);
    }
}
