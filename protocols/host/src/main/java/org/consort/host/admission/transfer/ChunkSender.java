package org.consort.host.admission.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.consort.host.base.network.CongestionWindow;
import org.consort.host.base.wire.Chunk;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sponsor's end of a joiner's stream: sends the snapshot while it is written, then the log tail, in chunks. It is
 * at most one window ahead of what the joiner has processed, and at most one {@link CongestionWindow} ahead of what the
 * joiner has received. Chunks may be lost; then the joiner asks for them again from an offset.
 *
 * <p>Group's thread, except for writing the snapshot and reading spools.
 */
public final class ChunkSender {

    /**
     * A joiner that is further behind than this many times the length of the snapshot catches up faster with a new
     * snapshot.
     */
    private static final int TAIL_SHARE = 4;

    private static final int READ_BYTES = 1 << 18;

    private static final Logger LOG = LoggerFactory.getLogger(ChunkSender.class);

    /**
     * How far the joiner may be behind.
     *
     * @param windowBytes what was sent and not processed
     * @param behindBytes what there is and was not received, beside a multiple of the snapshot's length
     * @param snapshot how far the snapshot's writer may run ahead
     */
    public record Limits(long windowBytes, long behindBytes, OutgoingSnapshot.Limits snapshot) {}

    /** The link to the joiner. */
    public interface Wire {
        /** Sends a part of the stream; false if it can't be sent now. */
        boolean chunk(Chunk chunk);
    }

    private final Executor group;
    private final LongSupplier clock;
    private final Wire wire;
    private final Limits limits;
    private final LogTail tail;
    private final OutgoingSnapshot snapshot;
    private final CongestionWindow congestion;
    private final AtomicBoolean woken = new AtomicBoolean();
    private long snapshotBytes = Chunk.UNKNOWN;
    /** How much of the snapshot can be sent. */
    private long written;

    private long confirmed;
    private long processed;
    private long sent;
    private long furthest;
    private int followed;

    /** Bytes from spools, from {@link #readAt} to {@link #readEnd}: kept until the link takes them. */
    private final Queue<ByteBuffer> read = new ArrayDeque<>();

    private long readAt;
    private long readEnd;
    private boolean reading;
    private boolean closed;
    private boolean broken;

    /** Whether the link had no room for the last probe. The other periodic frames may fill it at every tick. */
    private boolean isProbeDue;

    /**
     * Creates a stream whose snapshot is still to be written. The snapshot overflows to the same place as the tail.
     *
     * @param clock monotonic, in nanoseconds
     */
    public ChunkSender(Executor group, LongSupplier clock, Wire wire, Limits limits, LogTail tail) {
        this.group = group;
        this.clock = clock;
        this.wire = wire;
        this.limits = limits;
        this.tail = tail;
        this.snapshot = new OutgoingSnapshot(limits.snapshot(), tail.overflow(), this::grown);
        this.congestion = new CongestionWindow(limits.windowBytes());
    }

    /** Where one other thread writes the snapshot. It may block. */
    public OutgoingSnapshot snapshot() {
        return snapshot;
    }

    private void grown() {
        if (!woken.getAndSet(true)) {
            group.execute(() -> {
                woken.set(false);
                written = snapshot.available();
                pump();
            });
        }
    }

    /** The snapshot's writer has finished. It may have written nothing. */
    public void snapshotWritten() {
        snapshotBytes = snapshot.finish();
        written = snapshotBytes;
        pump();
        if (snapshotBytes == 0) {
            sendTailProbe();
        }
    }

    /** The stream has no snapshot, and begins with these records. */
    public void beginWith(List<ByteBuffer> records) {
        tail.prepend(records);
        snapshotWritten();
    }

    /** Whether the snapshot is written. */
    public boolean isWritten() {
        return snapshotBytes != Chunk.UNKNOWN;
    }

    /** Length of the snapshot; {@link Chunk#UNKNOWN} until it is written. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Appends to the tail. */
    public void append(Block block) {
        broken |= !tail.append(block);
    }

    /** Appends to the tail. */
    public void append(byte[] view) {
        broken |= !tail.append(view);
    }

    /** Appends a record of another kind; see {@link LogTail}. */
    public void append(int kind, byte[] body) {
        broken |= !tail.append(kind, body);
    }

    /** The snapshot can't be written: the transfer must begin again. */
    public void fail() {
        broken = true;
    }

    /**
     * True if the tail has exceeded its bound or grown too long compared with the snapshot, or a spool can't be read:
     * the transfer must begin again.
     */
    public boolean isBroken() {
        return broken || isWritten() && tail.length() > limits.behindBytes() + TAIL_SHARE * snapshotBytes;
    }

    /** The end of what can be sent now. */
    public long end() {
        return isWritten() ? snapshotBytes + tail.end() : written;
    }

    /** The joiner confirms a part of the stream, and may need some of it again. */
    public void credit(Credit credit) {
        if (credit.received() > furthest || credit.processed() > credit.received() || credit.repeatFrom() > furthest) {
            return;
        }
        boolean isNew = credit.repeats() < followed || credit.repeats() > followed && credit.repeatFrom() < confirmed;
        if (isNew) {
            // The joiner has begun again, and took an old answer for the one to its new request. It lacks what it
            // confirmed before.
            broken = true;
            return;
        }
        confirmed = Math.max(confirmed, credit.received());
        processed = Math.max(processed, credit.processed());
        if (credit.repeats() > followed) {
            followed = credit.repeats();
            sent = credit.repeatFrom();
            congestion.lost();
        }
        sent = Math.max(sent, confirmed);
        congestion.received(confirmed, tail.end(), clock.getAsLong());
        if (confirmed < snapshotBytes) {
            snapshot.release(confirmed);
        } else {
            snapshot.discard();
            tail.release(confirmed - snapshotBytes);
        }
    }

    /** How much the log has grown since the stream began. */
    public long logBytes() {
        return tail.appendedBytes();
    }

    /** See {@link CongestionWindow#roundTripNanos}. */
    public long roundTripNanos() {
        return congestion.roundTripNanos();
    }

    /** The offset up to which the joiner has received the stream. */
    public long confirmed() {
        return confirmed;
    }

    /** The offset up to which the joiner has restored or applied the stream. */
    public long processed() {
        return processed;
    }

    /** Sends what the windows allow. */
    public void pump() {
        if (isProbeDue) {
            sendTailProbe();
        }
        while (!closed && !broken && sent < end() && sent < confirmed + congestion.bytes()) {
            long most = Math.min(congestion.chunkBytes(), processed + limits.windowBytes() - sent);
            ByteBuffer bytes = most > 0 ? next((int) Math.min(most, partEnd() - sent)) : null;
            if (bytes == null) {
                return;
            }
            int length = bytes.remaining();
            if (!wire.chunk(new Chunk(sent, end(), snapshotBytes, followed, bytes))) {
                return;
            }
            if (!read.isEmpty()) {
                skipRead(length);
            }
            sent += length;
            furthest = Math.max(furthest, sent);
            congestion.sent(sent, sent - confirmed, tail.end(), clock.getAsLong());
        }
    }

    /** No chunk has bytes of both the snapshot and the tail. */
    private long partEnd() {
        return sent < written ? written : end();
    }

    /** The next bytes to send; null if they have to be read from a spool first. */
    private @Nullable ByteBuffer next(int most) {
        readAhead();
        ByteBuffer first = read.peek();
        if (first != null) {
            return first.slice(first.position(), Math.min(most, first.remaining()));
        }
        if (stored(sent) != null) {
            return null;
        }
        return sent < snapshotBytes
                ? snapshot.read(sent, most)
                : ByteBuffer.wrap(tail.read(sent - snapshotBytes, most));
    }

    private void skipRead(int length) {
        ByteBuffer first = read.element();
        if (!first.position(first.position() + length).hasRemaining()) {
            read.remove();
        }
        readAt += length;
    }

    /**
     * Sends the current offset in an empty chunk while some bytes are unconfirmed: if a link broke and lost the last
     * chunk, the joiner would not notice otherwise that something is missing. To be called periodically.
     */
    public void sendTailProbe() {
        boolean isEmpty = isWritten() && end() == 0;
        isProbeDue = !closed
                && (sent > confirmed || isEmpty)
                && !wire.chunk(new Chunk(sent, end(), snapshotBytes, followed, ByteBuffer.allocate(0)));
    }

    private LogTail.@Nullable Stored stored(long offset) {
        return offset < snapshotBytes ? snapshot.stored(offset) : tail.stored(offset - snapshotBytes);
    }

    /**
     * Keeps a window's worth of a spool in memory, since each read needs a turn of the group's thread, and a busy one
     * has few.
     */
    private void readAhead() {
        if (readAt != sent) {
            read.clear();
            readAt = sent;
            readEnd = sent;
        }
        long offset = readEnd;
        long bytes = congestion.bytes();
        LogTail.Stored from = reading || offset >= Math.min(end(), sent + bytes) ? null : stored(offset);
        if (from != null) {
            reading = true;
            from.executor().execute(() -> {
                Queue<ByteBuffer> pieces = read(from, bytes);
                group.execute(() -> wasRead(offset, pieces));
            });
        }
    }

    /** Reads about this many bytes; none if that fails. */
    private static Queue<ByteBuffer> read(LogTail.Stored from, long bytes) {
        Queue<ByteBuffer> pieces = new ArrayDeque<>();
        try {
            for (long at = from.offset(); at < from.offset() + bytes; ) {
                byte[] piece = from.source().read(at, READ_BYTES);
                if (piece.length == 0) {
                    break;
                }
                pieces.add(ByteBuffer.wrap(piece));
                at += piece.length;
            }
            return pieces;
        } catch (IOException e) {
            LOG.warn("CONSORT-H502 a state transfer is aborted: its spool file can't be read", e);
            return new ArrayDeque<>();
        }
    }

    private void wasRead(long offset, Queue<ByteBuffer> pieces) {
        reading = false;
        if (offset == readEnd && offset >= sent) {
            broken |= pieces.isEmpty();
            read.addAll(pieces);
            readEnd += pieces.stream().mapToLong(ByteBuffer::remaining).sum();
        }
        pump();
    }

    /** Releases everything. */
    public void close() {
        closed = true;
        tail.close();
        snapshot.discard();
    }
}
