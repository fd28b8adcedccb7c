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
 * The joiner's end of a state transfer stream. It passes the snapshot on to the thread that restores it, and splits the
 * log tail that follows into records. It holds at most one window of the stream, and uses no disk. Runs on the group's
 * thread.
 *
 * <p>A link keeps its frames in order, and loses frames only when it breaks. So a chunk counts as lost only if a later
 * chunk arrives first, and a chunk that is merely late is never requested again, however slow the link is. Each chunk
 * carries the number of retransmission requests that the sponsor had processed, so that chunks sent before the latest
 * request can be ignored.
 */
public final class ChunkReceiver {

    private static final int RECORD_LIMIT_BYTES = Block.LIMIT_BYTES + (1 << 20);

    /**
     * How much of a snapshot must have arrived before the restore starts, unless the snapshot is shorter. This is less
     * than the smallest window.
     */
    private static final int START_BYTES = 1 << 18;

    /** The callbacks through which this receiver calls the joiner that it works for. */
    public interface Owner {
        /**
         * Sends a credit, which reports to the sponsor how much of the stream is processed. Called repeatedly with the
         * same credit, in case it was lost.
         */
        void credit(Credit credit);

        /**
         * Called once, when the snapshot can be read. It must be read on another thread, because a read blocks until
         * its bytes have arrived.
         */
        void snapshotReadable(InputStream snapshot);
    }

    /** One record of the log tail, with its kind and its body. */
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

    /** Processes a chunk that has arrived. The next call of {@link #credit} acknowledges it to the sponsor. */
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

    /** Returns true if the whole snapshot has arrived. */
    public boolean hasSnapshot() {
        return expected >= snapshotBytes;
    }

    /**
     * Returns true if the thread that reads the snapshot has data to work on, and so is not waiting for the sponsor.
     */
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

    /**
     * Returns the record at the given offset of the buffered tail, if it has arrived completely. Its body is only valid
     * until the next call of {@link #consumed}.
     */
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

    /**
     * Discards the given number of processed bytes from the tail. The next credit allows the sponsor to send that many
     * more bytes.
     */
    public void consumed(int bytes) {
        if (bytes > 0) {
            tail.limit(tail.position()).position(bytes);
            tail.compact();
        }
    }

    /** Returns how many bytes the joiner is behind the end of the stream that the sponsor last announced. */
    public long lagBytes() {
        return known - expected + tail.position();
    }

    /** Returns how many bytes of the stream have arrived. */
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

    /** Stops accepting chunks, and makes further reads of the snapshot fail. */
    public void close() {
        closed = true;
        snapshot.abort();
    }
}
