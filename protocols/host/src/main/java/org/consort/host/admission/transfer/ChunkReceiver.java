package org.consort.host.admission.transfer;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.consort.host.base.wire.Chunk;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;

/**
 * The joiner's end of a stream: passes the snapshot on to the thread that restores it, and cuts the log tail into
 * records. It holds at most one window of the stream, and uses no disk. Group's thread.
 *
 * <p>A link keeps the order of its frames, and loses some only when it breaks. So a chunk is lost if a later one
 * arrives first, and a chunk that is only late is never requested again, however slow the link is. Chunks that the
 * sponsor sent before it saw a request are ignored: each chunk says how many requests the sponsor had followed.
 */
public final class ChunkReceiver {

    private static final int RECORD_LIMIT_BYTES = Block.LIMIT_BYTES + (1 << 20);

    /** A snapshot is not read before this much of it, or all, has arrived. Less than the smallest window. */
    private static final int START_BYTES = 1 << 18;

    /** The joiner that the stream belongs to. */
    public interface Owner {
        /**
         * Reports to the sponsor how far the stream is processed. Called repeatedly with the last credit, in case it
         * was lost.
         */
        void credit(Credit credit);

        /**
         * The snapshot can be read, on another thread. A read waits for bytes that have not arrived yet. Called once.
         */
        void snapshotReadable(InputStream snapshot);
    }

    /** A record of the tail: its kind, and its body. */
    public record Record(int kind, ByteBuffer body) {}

    private final Owner owner;
    private final IncomingSnapshot snapshot;
    private final long windowBytes;
    private final boolean mayBlock;
    private final int tailLimitBytes;
    private ByteBuffer tail = ByteBuffer.allocate(1 << 12).order(ByteOrder.LITTLE_ENDIAN);
    private long snapshotBytes = Chunk.UNKNOWN;
    private long expected;
    private long known;
    private int repeats;
    private long repeatFrom;
    private boolean readable;
    private boolean closed;

    /**
     * Creates a stream that waits for its first chunk.
     *
     * @param windowBytes how far the sponsor may run ahead
     * @param mayBlock whether the snapshot's reader may wait. If not, the whole snapshot is collected in memory first
     */
    public ChunkReceiver(Executor group, Owner owner, long windowBytes, boolean mayBlock) {
        this.owner = owner;
        this.windowBytes = windowBytes;
        this.mayBlock = mayBlock;
        this.snapshot =
                new IncomingSnapshot(mayBlock ? windowBytes : Long.MAX_VALUE, () -> group.execute(this::madeRoom));
        this.tailLimitBytes = (int) Math.min(Integer.MAX_VALUE / 2, windowBytes + RECORD_LIMIT_BYTES);
    }

    /** Takes a chunk. The sponsor learns of it with the next call of {@link #credit}. */
    public void chunk(Chunk chunk) {
        if (closed) {
            return;
        }
        known = Math.max(known, chunk.end());
        if (chunk.offset() > expected && chunk.followed() == repeats) {
            repeats++;
            repeatFrom = expected;
        }
        if (chunk.offset() != expected) {
            return;
        }
        if (chunk.snapshotBytes() != snapshotBytes) {
            if (snapshotBytes != Chunk.UNKNOWN || chunk.snapshotBytes() < expected) {
                throw new MalformedException("a snapshot of " + chunk.snapshotBytes() + " bytes");
            }
            snapshotBytes = chunk.snapshotBytes();
        }
        int length = chunk.bytes().remaining();
        if (expected < snapshotBytes) {
            appendToSnapshot(chunk.bytes());
        } else {
            append(chunk.bytes());
        }
        expected += length;
        if (hasSnapshot()) {
            snapshot.complete();
        }
        if (!readable && (hasSnapshot() || mayBlock && expected >= START_BYTES)) {
            readable = true;
            owner.snapshotReadable(snapshot);
        }
    }

    private void appendToSnapshot(ByteBuffer bytes) {
        long end = expected + bytes.remaining();
        if (end > snapshotBytes) {
            throw new MalformedException("a chunk extends beyond the end of the snapshot");
        }
        if (mayBlock && end > snapshot.consumed() + windowBytes) {
            throw new MalformedException("the sponsor sent more than its window allows");
        }
        snapshot.append(expected, bytes);
    }

    /** Whether the whole snapshot has arrived. */
    public boolean hasSnapshot() {
        return expected >= snapshotBytes;
    }

    /** Whether the snapshot's reader has something to do, and so does not wait for the sponsor. */
    public boolean isReaderBusy() {
        return readable && (hasSnapshot() || snapshot.consumed() < expected);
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

    /** This many bytes of the tail are processed: with the next credit, the sponsor may send as many more. */
    public void consumed(int bytes) {
        if (bytes > 0) {
            tail.limit(tail.position()).position(bytes);
            tail.compact();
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

    /**
     * Reports the joiner's progress to the sponsor. To be called after each chunk, and at every tick in case a credit
     * was lost.
     */
    public void credit() {
        long read = snapshot.consumed();
        long processed = mayBlock && read < snapshotBytes ? read : expected - tail.position();
        owner.credit(new Credit(expected, processed, repeats, repeatFrom));
    }

    private void madeRoom() {
        if (!closed) {
            credit();
        }
    }

    /** Takes no more chunks, and lets the snapshot's reader fail. */
    public void close() {
        closed = true;
        snapshot.abort();
    }
}
