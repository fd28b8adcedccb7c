package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A node's record that it has agreed to create a durable log, by voting for a change from an in-memory stack to a
 * durable stack. The node keeps this record only as long as it has written no log since that vote. So the record proves
 * that the node has neither voted nor acknowledged an entry in that epoch or a later one, which a node that has lost
 * its disk can't prove.
 *
 * @param timeline the timeline of the group
 * @param epoch the epoch that the change begins
 */
public record FirstLog(long timeline, long epoch) {

    /** The value for a node that has no such record. */
    public static final FirstLog NONE = new FirstLog(0, 0);

    /**
     * Returns true if this record allows the node to vote with an empty log in the group that the given copy belongs
     * to, provided that the node is a voter.
     */
    public boolean covers(StateCopy copy) {
        // The copy must not be from an earlier epoch, in which the node may have had a log.
        return epoch > 0 && copy.isDurable() && copy.timeline() == timeline && copy.epoch() >= epoch;
    }

    public ByteWriter write(ByteWriter out) {
        return out.putLong(timeline).putLong(epoch);
    }

    public static FirstLog read(ByteReader in) {
        return new FirstLog(in.getLong(), in.getLong());
    }
}
