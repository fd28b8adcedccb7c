package org.consort.host.base.wire;

import java.nio.ByteBuffer;

/**
 * One piece of the state transfer stream from a sponsor to a joiner.
 *
 * @param offset the offset of the chunk's first byte in the stream
 * @param end how much of the stream the sponsor had available when it sent the chunk
 * @param snapshotBytes where the snapshot ends and the log tail begins; {@link #UNKNOWN} while the snapshot is being
 *     written
 * @param followed how many retransmission requests the sponsor had processed
 * @param bytes the content, which is only borrowed; empty if the sponsor only reports how far it has sent the stream
 */
public record Chunk(long offset, long end, long snapshotBytes, int followed, ByteBuffer bytes) {

    /** The value of {@code snapshotBytes} while the snapshot is not completely written. */
    public static final long UNKNOWN = Long.MAX_VALUE;
}
