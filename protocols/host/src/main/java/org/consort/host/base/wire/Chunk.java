package org.consort.host.base.wire;

import java.nio.ByteBuffer;

/**
 * A part of a joiner's stream.
 *
 * @param offset of its first byte in the stream
 * @param end how much of the stream the sponsor had when it sent the chunk
 * @param snapshotBytes where the snapshot ends and the log tail begins; {@link #UNKNOWN} while the snapshot is being
 *     written
 * @param followed how many requests to send again the sponsor had followed
 * @param bytes borrowed; none if the sponsor only says how far it has sent the stream
 */
public record Chunk(long offset, long end, long snapshotBytes, int followed, ByteBuffer bytes) {

    /** The length of a snapshot that is not complete. */
    public static final long UNKNOWN = Long.MAX_VALUE;
}
