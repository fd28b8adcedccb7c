package org.consort.benchmarks;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The workloads. */
enum Work {
    /** Every member keeps a window of messages outstanding. */
    ALL,
    /** Only one member keeps a window of messages outstanding. */
    ONE,
    /** One member sends, one message at a time. */
    LAT,
    /** All members send at a fixed rate, and one member is killed. */
    FAIL,
    /** A client at each member writes to a map, and one member's process is suspended for a while. */
    PAUSE,
    /** A client at each member writes to a map, and one member is cut off from the network for a while. */
    CUT,
    /** Every member keeps a window of messages outstanding, and the protocol is changed repeatedly. */
    SWITCH,
    /** Threads of every member write rows of a replicated map. */
    PUT,
    /** Like {@link #PUT}, but each thread keeps a window of asynchronous writes outstanding. */
    PUT_ASYNC,
    /** Like {@link #PUT}, but each write is a compare-and-set on the row's version. */
    CAS,
    /** Threads lock and unlock rows. */
    LOCK,
    /** Like {@link #LOCK}; then a member is killed while it holds a lock that another member waits for. */
    HANDOVER,
    /** Threads read rows. */
    READ;

    static Work named(String word) {
        return Arrays.stream(values())
                .filter(work -> work.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown work '" + word + "': one of "
                        + Arrays.stream(values()).map(Work::word).collect(Collectors.joining(", ")) + " is needed"));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns true if the members use a {@link ReplicatedMap} in this workload. */
    boolean isOnMap() {
        return writes() || locks() || this == READ || isSilence();
    }

    boolean locks() {
        return this == LOCK || this == HANDOVER;
    }

    /** Returns true if this workload kills a member. */
    boolean kills() {
        return this == FAIL || this == HANDOVER;
    }

    /** Returns true if this workload makes a member temporarily unresponsive. */
    boolean isSilence() {
        return this == PAUSE || this == CUT;
    }

    /** Returns true for the workloads that only write rows of the map, {@code put} and {@code cas}. */
    boolean writes() {
        return this == PUT || this == PUT_ASYNC || this == CAS;
    }

    boolean hasOneSender() {
        return this == ONE || this == LAT;
    }
}
