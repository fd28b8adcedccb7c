package org.consort.host.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;

/**
 * The joiner's end of a stream: puts the snapshot into a spool and cuts the log tail into records. Group's thread, except for
 * writing the spool.
 *
 * <p>A link keeps the order of its frames, and loses some only when it breaks. So a chunk is lost if a later one arrives first,
 * and a chunk that is only late is never requested again, however slow the link is. Chunks that the sponsor sent before it
 * saw a request are ignored: each chunk says how many requests the sponsor had followed.
 */
public final class ChunkReceiver {

    private static final int RECORD_LIMIT_BYTES = Block.LIMIT_BYTES + (1 << 20);

    /** The joiner that the stream belongs to. */
    public interface Owner {
        /**
         * Reports to the sponsor how far the stream is processed. Called again and again with the last credit, in case
         * it was lost.
         */
        void credit(Credit credit);

        /** The snapshot is complete. */
        void snapshotComplete(Spool spool);

        /** The stream can't continue. */
        void failed(String why);
    }

    /** A record of the tail: its kind, and its body. */
    public record Record(int kind, ByteBuffer body) {}

    private final Executor executor;
    private final Executor group;
    private final Owner owner;
    private final Spool spool;
    private final long snapshotBytes;
    private final int tailLimitBytes;
    private ByteBuffer tail = ByteBuffer.allocate(1 << 12).order(ByteOrder.LITTLE_ENDIAN);
    private long expected;
    private long known;
    private long dealtWith;
    private int repeats;
    private long repeatFrom;
    private boolean closed;

    /** Creates a stream that waits for its first chunk. */
    public ChunkReceiver(Executor executor, Executor group, Owner owner, Spool spool, Sizes sizes) {
        this.executor = executor;
        this.group = group;
        this.owner = owner;
        this.spool = spool;
        this.snapshotBytes = sizes.snapshotBytes();
        this.tailLimitBytes = (int) Math.min(Integer.MAX_VALUE / 2, sizes.windowBytes() + RECORD_LIMIT_BYTES);
        this.known = sizes.snapshotBytes();
    }

    /** How long the snapshot is, and how far the sponsor may run ahead. */
    public record Sizes(long snapshotBytes, long windowBytes) {}

    /**
     * Takes a chunk.
     *
     * @param end how much of the stream the sponsor had when it sent the chunk
     * @param followed how many requests to send again the sponsor had followed
     * @param bytes borrowed; none if the sponsor only says how far it has sent the stream
     */
    public void chunk(long offset, long end, int followed, ByteBuffer bytes) {
        known = Math.max(known, end);
        if (offset > expected && followed == repeats) {
            repeats++;
            repeatFrom = expected;
            credit();
        }
        if (offset != expected || !bytes.hasRemaining()) {
            return;
        }
        expected += bytes.remaining();
        if (offset < snapshotBytes) {
            if (expected > snapshotBytes) {
                throw new MalformedException("a chunk extends beyond the end of the snapshot");
            }
            write(bytes);
        } else {
            append(bytes);
        }
    }

    private void write(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        long upTo = expected;
        executor.execute(() -> {
            String failure = write(copy);
            group.execute(() -> written(upTo, failure));
        });
    }

    private String write(byte[] bytes) {
        try {
            spool.write(bytes, 0, bytes.length);
            return "";
        } catch (IOException e) {
            return "the snapshot can't be stored: " + e;
        }
    }

    private void written(long upTo, String failure) {
        if (closed) {
            return;
        }
        if (!failure.isEmpty()) {
            owner.failed(failure);
            return;
        }
        dealtWith = upTo;
        credit();
        if (upTo == snapshotBytes) {
            owner.snapshotComplete(spool);
        }
    }

    private void append(ByteBuffer bytes) {
        if (tail.position() + bytes.remaining() > tailLimitBytes) {
            throw new MalformedException("the sponsor sent more than its window allows");
        }
        if (tail.remaining() < bytes.remaining()) {
            int capacity = Math.max(2 * tail.capacity(), tail.position() + bytes.remaining());
            tail = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(tail.flip());
        }
        tail.put(bytes);
    }

    /** The next record of the tail, if it is whole; its body is borrowed until {@link #consumed}. */
    public Optional<Record> next(int from) {
        int available = tail.position() - from;
        if (available < LogTail.HEADER) {
            return Optional.empty();
        }
        int length = tail.getInt(from + 1);
        if (length < 0 || length > RECORD_LIMIT_BYTES) {
            throw new MalformedException("a record of " + length + " bytes");
        }
        if (available < LogTail.HEADER + length) {
            return Optional.empty();
        }
        ByteBuffer body = tail.slice(from + LogTail.HEADER, length).order(ByteOrder.LITTLE_ENDIAN);
        return Optional.of(new Record(tail.get(from), body));
    }

    /** This many bytes of the tail are processed: the sponsor may send as many more. */
    public void consumed(int bytes) {
        if (bytes > 0) {
            tail.limit(tail.position()).position(bytes);
            tail.compact();
            dealtWith = expected - tail.position();
            credit();
        }
    }

    /** How many bytes the joiner is behind what the sponsor has announced. */
    public long lagBytes() {
        return known - expected + tail.position();
    }

    /** How many bytes of the stream have arrived. */
    public long receivedBytes() {
        return expected;
    }

    /** Repeats the last credit, in case it was lost. To be called at every tick. */
    public void remind() {
        credit();
    }

    private void credit() {
        owner.credit(new Credit(dealtWith, repeats, repeatFrom));
    }

    /** Releases everything. */
    public void close() {
        closed = true;
        executor.execute(() -> ChunkSender.discard(spool));
    }
}
