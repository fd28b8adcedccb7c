package org.consort.host.base.wire;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Identifies a replicated state by the log that produced it. Two nodes at equal positions have equal states.
 *
 * @param epoch the epoch that the state is in
 * @param index the index of the last entry that the state contains
 * @param digest the digest of all blocks and views up to that entry
 */
public record LogPosition(long epoch, long index, long digest) {

    /** The position of a node that has no state to continue from. */
    public static final LogPosition NONE = new LogPosition(0, 0, 0);

    /** Returns true if this position refers to an actual state, and so is not {@code NONE}. */
    public boolean exists() {
        return index > 0;
    }

    public ByteWriter write(ByteWriter out) {
        return out.putLong(epoch).putLong(index).putLong(digest);
    }

    public static LogPosition read(ByteReader in) {
        return new LogPosition(in.getLong(), in.getLong(0, Long.MAX_VALUE), in.getLong());
    }
}
