package org.consort.host.base.metrics;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.consort.MemberId;
import org.consort.Statistics;
import org.jspecify.annotations.Nullable;

/**
 * The counters and histograms of one group at this node, across incarnations. They are updated by whichever thread
 * observes an event, and may be read from any thread. A value that is read may be slightly stale.
 */
public final class GroupCounters {

    /** The events and quantities that are counted. The names of the statistics are derived from these constants. */
    public enum Count {
        BLOCKS,
        ENTRIES,
        BYTES,
        DUPLICATES_REMOVED,
        FRAMES_BAD,
        /** Frames that came over a protected link and failed authentication. */
        FRAMES_FORGED,
        FRAMES_EARLY_LOST,
        BLOCKS_BAD,
        ENTRIES_UNKNOWN_TARGET,
        SUSPICIONS,
        COMPLAINTS,
        TRANSFERS_SENT,
        TRANSFERS_RECEIVED,
        /**
         * Incremental transfers, which contained only the entries that the joiner had missed. They are also counted in
         * {@code TRANSFERS_SENT} and {@code TRANSFERS_RECEIVED}.
         */
        TRANSFERS_INCREMENTAL_SENT,
        TRANSFERS_INCREMENTAL_RECEIVED,
        /** Bytes of snapshots and subsequent log entries that were sent to joiners. */
        TRANSFER_SENT_BYTES,
        /** Bytes of snapshots and subsequent log entries that were received from sponsors. */
        TRANSFER_RECEIVED_BYTES,
        /** How often this member began to throttle the group's writes so that a joiner could catch up. */
        TRANSFER_THROTTLES,
        /** How often the member that orders the log has changed. */
        LEADER_CHANGES,
        REJOINS,
        /** How often this node's member ended because its protocol threw an exception. */
        PROTOCOL_FAILURES,
        /** How often a model has ejected a member, whether this member or another one. */
        EJECTIONS,
        DIVERGENCES,
        SLOW_NOTICES,
        PAUSES_OWN,
        /** Calls that had to wait for room, or for the node to join. */
        CALLS_WAITED,
        /** Calls that were refused although their callers had not asked for the non-blocking view. */
        CALLS_REFUSED,
        STACK_CHANGES,
        FORCED,
        /** Requests for a read point. One request serves all reads that are waiting at the time. */
        READS_ASKED;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '.');
        }
    }

    private static final int PAUSES_KEPT = 1024;
    private static final long[] PAUSE_BOUNDS_MILLIS = {1, 2, 5, 10, 20, 50, 100, 1000};
    private static final long[] LATENCY_BOUNDS_MICROS = {
        50,
        100,
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000
    };

    private final LatencyHistogram pauses =
            new LatencyHistogram(PAUSES_KEPT, TimeUnit.MILLISECONDS, PAUSE_BOUNDS_MILLIS);
    private final LatencyHistogram latencies = new LatencyHistogram(0, TimeUnit.MICROSECONDS, LATENCY_BOUNDS_MICROS);
    private final LatencyHistogram fsyncs = new LatencyHistogram(0, TimeUnit.MICROSECONDS, LATENCY_BOUNDS_MICROS);
    private @Nullable MemberId leader;
    private final AtomicLongArray values = new AtomicLongArray(Count.values().length);

    /** Returns the histogram of how long stack changes interrupted deliveries. */
    public LatencyHistogram pauses() {
        return pauses;
    }

    /**
     * Returns the histogram of the time from a submission by this member to its local delivery. Each block contributes
     * one value, for the submission that waited longest.
     */
    public LatencyHistogram latencies() {
        return latencies;
    }

    /** Returns the histogram of how long each fsync took. */
    public LatencyHistogram fsyncs() {
        return fsyncs;
    }

    public void add(Count count) {
        values.getAndIncrement(count.ordinal());
    }

    public void add(Count count, long more) {
        if (more != 0) {
            values.getAndAdd(count.ordinal(), more);
        }
    }

    public void set(Count count, long value) {
        values.setRelease(count.ordinal(), value);
    }

    /** Returns the current value of a counter. May be called from any thread. */
    public long get(Count count) {
        return values.get(count.ordinal());
    }

    /**
     * Records which member currently orders the log, and counts a leader change if it differs from the previous one.
     * Must be called on the group's thread.
     */
    public void leader(MemberId now) {
        if (!now.equals(leader)) {
            add(Count.LEADER_CHANGES, leader == null ? 0 : 1);
            leader = now;
        }
    }

    /** Counts a block that this member has delivered. Must be called on the group's thread. */
    public void delivered(int entries, int bytes) {
        addAsSingleWriter(Count.BLOCKS, 1);
        addAsSingleWriter(Count.ENTRIES, entries);
        addAsSingleWriter(Count.BYTES, bytes);
    }

    /**
     * Adds to a counter that only one thread writes, which avoids the cost of an atomic read-modify-write instruction.
     */
    private void addAsSingleWriter(Count count, long by) {
        values.setRelease(count.ordinal(), values.getPlain(count.ordinal()) + by);
    }

    public void describe(Statistics.Builder into) {
        for (Count count : Count.values()) {
            into.put(count.label(), get(count));
        }
        into.put("stack.pause.count", pauses.count());
        pauses.describe("stack.pause", into);
        latencies.describe("delivery.latency", into);
        fsyncs.describe("storage.fsync", into);
    }
}
