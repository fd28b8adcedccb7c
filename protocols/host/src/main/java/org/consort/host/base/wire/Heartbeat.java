package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The status that a live node sends periodically.
 *
 * @param copy has a side if and only if the sender is a member
 * @param receiverIsMember whether the receiver is in the sender's view
 * @param receiversNumber number of the view that the receiver was in when the sender last heard from it; 0 if it has
 *     not heard from it on this line
 * @param receiversDigest identifies, by the sender's history, all views up to that one; 0 if the sender does not know
 *     it
 * @param log that of the sender
 */
public record Heartbeat(
        StateCopy copy, boolean receiverIsMember, long receiversNumber, long receiversDigest, LogStatus log) {

    /** The heartbeat of a node that is not a member. */
    public static final Heartbeat OF_JOINER = new Heartbeat(StateCopy.NONE, false, 0, 0, LogStatus.UNWRITTEN);

    public long line() {
        return copy.line();
    }

    /** The number of the sender's view. */
    public long number() {
        return side().number();
    }

    /** @throws MalformedException if the sender is not a member */
    public StateCopy.Side side() {
        return copy.side().orElseThrow(() -> new MalformedException("a heartbeat without a view"));
    }

    public ByteWriter write(ByteWriter out) {
        return copy.write(out)
                .putFlag(receiverIsMember)
                .putLong(receiversNumber)
                .putLong(receiversDigest)
                .putByte(log.ordinal());
    }

    public static Heartbeat read(ByteReader in) {
        Heartbeat read = new Heartbeat(StateCopy.read(in), in.getFlag(), in.getLong(), in.getLong(), readLog(in));
        in.check(read.copy.isMember() == read.copy.side().isPresent(), "only the heartbeat of a member has a view");
        in.atEnd();
        return read;
    }

    private static LogStatus readLog(ByteReader in) {
        int status = in.getByte();
        in.check(status < LogStatus.values().length, "an unknown status of a log");
        return LogStatus.values()[status];
    }
}
