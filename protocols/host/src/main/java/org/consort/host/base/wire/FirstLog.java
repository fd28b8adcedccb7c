package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The log that a node has agreed to begin, by voting for a change from memory to disk. A node has this record only as
 * long as it has written no log since that vote. So it proves that the node has neither voted nor acknowledged an entry
 * in that epoch or a later one, which a node with a lost disk can't prove.
 *
 * @param timeline the timeline of the group
 * @param epoch the epoch that the change begins
 */
public record FirstLog(long timeline, long epoch) {

    /** The node has no such record. */
    public static final FirstLog NONE = new FirstLog(0, 0);

    /** Whether the node may vote with an empty log in the group of this copy, if it is among the voters. */
    public boolean covers(StateCopy copy) {
        // The node may have had a log in an earlier epoch.
        return epoch > 0 && copy.isDurable() && copy.timeline() == timeline && copy.epoch() >= epoch;
    }

    public ByteWriter write(ByteWriter out) {
        return out.putLong(timeline).putLong(epoch);
    }

    public static FirstLog read(ByteReader in) {
        return new FirstLog(in.getLong(), in.getLong());
    }
}
