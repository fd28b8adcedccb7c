package org.consort.host.base.metrics;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.consort.MemberId;
import org.consort.Statistics;
import org.jspecify.annotations.Nullable;

/**
 * A group's counters at this node, across incarnations. Written on whichever thread counts, read on any: a value may be
 * slightly old.
 */
public final class GroupCounters {

    /** What is counted; the names are those of the statistics. */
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
        /** The transfers that had only the entries that the joiner had missed. The two counts above include them. */
        TRANSFERS_INCREMENTAL_SENT,
        TRANSFERS_INCREMENTAL_RECEIVED,
        /** Bytes of group state, and of the log after it, that went to joiners. */
        TRANSFER_SENT_BYTES,
        /** Bytes of group state, and of the log after it, that came from sponsors. */
        TRANSFER_RECEIVED_BYTES,
        /** How often this member began to limit the group's writes for a joiner. */
        TRANSFER_THROTTLES,
        /** How often the member that orders the log has changed. */
        LEADER_CHANGES,
        REJOINS,
        /** How often an exception of its protocol ended this node's member. */
        PROTOCOL_FAILURES,
        /** Members that models ejected, this one or others. */
        EJECTIONS,
        DIVERGENCES,
        SLOW_NOTICES,
        PAUSES_OWN,
        STACK_CHANGES,
        FORCED,
        /** Requests for a read point; one request serves all reads that wait at the time. */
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

    /** How long changes of the stack interrupted deliveries. */
    public LatencyHistogram pauses() {
        return pauses;
    }

    /**
     * The time from a submission of this member to its delivery here: for each block, that of the submission that
     * waited longest.
     */
    public LatencyHistogram latencies() {
        return latencies;
    }

    /** How long the disk took to make records stable. */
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

    /** Any thread. */
    public long get(Count count) {
        return values.get(count.ordinal());
    }

    /** Counts a change of the member that orders the log. Group's thread. */
    public void leader(MemberId now) {
        if (!now.equals(leader)) {
            add(Count.LEADER_CHANGES, leader == null ? 0 : 1);
            leader = now;
        }
    }

    /** A block was delivered here. Group's thread. */
    public void delivered(int entries, int bytes) {
        addAsSingleWriter(Count.BLOCKS, 1);
        addAsSingleWriter(Count.ENTRIES, entries);
        addAsSingleWriter(Count.BYTES, bytes);
    }

    /** For values that one thread alone writes: no locked instruction. */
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
