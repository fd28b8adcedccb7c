package org.consort.host.durable.storage;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.consort.host.kernel.epochs.RecordLog;
import org.consort.internal.InvariantViolation;
import org.consort.spi.Frame;
import org.consort.spi.protocol.DurableProtocol;

/**
 * The handle through which one protocol instance writes to an {@link EpochLog}, which it may share with the instances
 * of other epochs. Runs on the group's thread.
 */
public final class InstanceLog implements RecordLog {

    private final EpochLog epochLog;
    private final DurableProtocol protocol;
    private final LongSupplier clock;

    /**
     * The boundary at which the instance's epoch begins. It is present only if the instance appends to the log of the
     * previous epoch.
     */
    private final Optional<EpochBoundary> boundary;

    /** The token of the sync that makes the boundary stable; 0 if the boundary is stable, or there is none. */
    private long boundaryToken;

    private boolean isSuperseded;

    InstanceLog(EpochLog epochLog, DurableProtocol protocol, LongSupplier clock, Optional<EpochBoundary> boundary) {
        this.epochLog = epochLog;
        this.protocol = protocol;
        this.clock = clock;
        this.boundary = boundary;
    }

    boolean uses(EpochLog other) {
        return epochLog == other;
    }

    DurableProtocol protocol() {
        return protocol;
    }

    /** Returns true if the start of the instance's epoch is on disk, so that a restart would find that epoch. */
    boolean hasBegun() {
        return epochLog.hasBegun() && boundaryToken == 0;
    }

    /**
     * Drops this instance's further records, because a later epoch begins in the same log. The instance still answers
     * the members that have not ended its epoch. Dropping its records is safe because its next sync makes the boundary
     * stable, and a restarted node never takes part in an epoch before the last boundary.
     */
    void supersede() {
        isSuperseded = true;
    }

    @Override
    public void started() {
        if (boundary.isEmpty()) {
            return;
        }
        // These records share a batch, so a restart finds all of them or none.
        epochLog.beginEpoch(boundary.get());
        InvariantViolation.check(
                protocol.checkpoint(),
                "the protocol has stored no checkpoint at the start of epoch %d, after index %d",
                boundary.get().epoch(),
                boundary.get().lastIndex());
        boundaryToken = epochLog.sync();
        if (!epochLog.error().isEmpty()) {
            diskFails(epochLog.error());
        }
    }

    @Override
    public void store(Frame record) {
        if (!isSuperseded) {
            epochLog.store(record);
        }
    }

    @Override
    public long sync() {
        return epochLog.sync();
    }

    /**
     * Notifies the protocol that a sync is complete. Syncs from before the boundary are ignored, because they don't
     * cover this instance's records.
     */
    void stored(long token) {
        if (token >= boundaryToken) {
            boundaryToken = 0;
            protocol.stored(token, clock.getAsLong());
        }
    }

    void diskFails(String why) {
        protocol.diskFails(why, clock.getAsLong());
    }
}
