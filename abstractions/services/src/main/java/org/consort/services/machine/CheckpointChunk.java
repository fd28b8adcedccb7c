package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The log entry with one chunk of a checkpoint.
 *
 * @param through see {@link Checkpoint#through}
 * @param checksum the checksum of the whole checkpoint, which distinguishes two checkpoints that one member has saved
 *     at the same index
 * @param number position of the chunk, from 0
 * @param count the number of chunks in the checkpoint
 */
record CheckpointChunk(long through, int checksum, int number, int count, Chunk chunk) {

    void writeTo(ByteWriter out) {
        out.putLong(through).putInt(checksum).putInt(number).putInt(count);
        out.putInt(chunk.length()).putRaw(chunk.stored());
    }

    static CheckpointChunk read(ByteReader in) {
        long through = in.getLong();
        int checksum = in.getInt();
        int number = in.getInt(0, Integer.MAX_VALUE - 1);
        int count = in.getInt(number + 1, Integer.MAX_VALUE);
        int length = in.getInt(0, Limits.CHUNK_BYTES);
        return new CheckpointChunk(through, checksum, number, count, new Chunk(length, in.getRest(length)));
    }
}
