package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The status that a live node periodically sends to each of its peers.
 *
 * @param copy the sender's copy of the state; it has a side if and only if the sender is a member
 * @param receiverIsMember whether the receiver is in the sender's view
 * @param receiversNumber the number of the view that the receiver last reported to the sender; 0 if it has reported
 *     none on this timeline
 * @param receiversDigest the digest of all views up to that view, according to the sender's history; 0 if the sender
 *     does not have it
 * @param log the status of the sender's log
 * @param snapshotMillis how long the sender's last snapshot took to reach the disk; 0 if it has written none
 */
public record Heartbeat(
        StateCopy copy,
        boolean receiverIsMember,
        long receiversNumber,
        long receiversDigest,
        LogStatus log,
        int snapshotMillis) {

    /** The heartbeat of a node that is not a member. */
    public static final Heartbeat OF_JOINER = new Heartbeat(StateCopy.NONE, false, 0, 0, LogStatus.UNWRITTEN, 0);

    public long timeline() {
        return copy.timeline();
    }

    /** Returns the number of the sender's view. */
    public long number() {
        return side().number();
    }

    /**
     * Returns the description of the sender's side of a partition.
     *
     * @throws MalformedException if the sender is not a member
     */
    public StateCopy.Side side() {
        return copy.side().orElseThrow(() -> new MalformedException("a heartbeat without a view"));
    }

    public ByteWriter write(ByteWriter out) {
        return copy.write(out)
                .putFlag(receiverIsMember)
                .putLong(receiversNumber)
                .putLong(receiversDigest)
                .putByte(log.ordinal())
                .putInt(snapshotMillis);
    }

    public static Heartbeat read(ByteReader in) {
        Heartbeat read = new Heartbeat(
                StateCopy.read(in),
                in.getFlag(),
                in.getLong(),
                in.getLong(),
                in.getEnum(LogStatus.values()),
                in.getInt(0, Integer.MAX_VALUE));
        in.check(read.copy.isMember() == read.copy.side().isPresent(), "only the heartbeat of a member has a view");
        in.atEnd();
        return read;
    }
}
