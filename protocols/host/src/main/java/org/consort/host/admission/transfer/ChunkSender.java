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
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The sponsor's end of a state transfer stream. It sends the snapshot in chunks while the snapshot is still being
 * written, and then the log tail. It is at most one window ahead of what the joiner has processed, and at most one
 * {@link CongestionWindow} ahead of what the joiner has received. If chunks are lost, the joiner requests a
 * retransmission from an offset.
 *
 * <p>Runs on the group's thread, except for writing the snapshot and reading spools (temporary files).
 */
public final class ChunkSender {

    /**
     * The longest useful log tail, as a multiple of the snapshot's length. A joiner that is further behind catches up
     * faster with a new snapshot.
     */
    private static final int TAIL_SHARE = 4;

    private static final int READ_BYTES = 1 << 18;

    private static final Logger LOG = PlainTextLogger.of(ChunkSender.class);

    /**
     * The limits on how far the joiner may be behind.
     *
     * @param windowBytes the limit for bytes that were sent, but not yet processed by the joiner
     * @param behindBytes the limit for bytes of the log tail that the joiner has not received, in addition to a
     *     multiple of the snapshot's length
     * @param snapshot how far the thread that writes the snapshot may run ahead
     */
    public record Limits(long windowBytes, long behindBytes, OutgoingSnapshot.Limits snapshot) {}

    /** The link to the joiner. */
    public interface Wire {
        /** Sends a chunk of the stream. Returns false if it can't be sent now. */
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
    /** The number of snapshot bytes that are written and available for sending. */
    private long written;

    private long confirmed;
    private long processed;
    private long sent;
    private long furthest;
    private int followed;

    /**
     * The bytes that were read ahead from spools, from offset {@link #readAt} to {@link #readEnd}. They are kept until
     * the link accepts them.
     */
    private final Queue<ByteBuffer> read = new ArrayDeque<>();

    private long readAt;
    private long readEnd;
    private boolean reading;
    private boolean closed;
    private boolean broken;

    /**
     * True if the link had no room for the last tail probe. The probe is then retried before the next tick, because
     * other periodic frames may fill the link at every tick.
     */
    private boolean isProbeDue;

    /**
     * Creates a stream whose snapshot is still to be written. The snapshot uses the same spool storage as the tail when
     * it does not fit into memory.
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

    /** Returns the output stream to which a single other thread writes the snapshot. Writes may block. */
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

    /** Called when the snapshot is completely written. The snapshot may be empty. */
    public void snapshotWritten() {
        snapshotBytes = snapshot.finish();
        written = snapshotBytes;
        pump();
        if (snapshotBytes == 0) {
            sendTailProbe();
        }
    }

    /** Starts a stream that has no snapshot, and begins with the given log records. */
    public void beginWith(List<ByteBuffer> records) {
        tail.prepend(records);
        snapshotWritten();
    }

    /** Returns true if the snapshot is completely written. */
    public boolean isWritten() {
        return snapshotBytes != Chunk.UNKNOWN;
    }

    /** Returns the length of the snapshot, or {@link Chunk#UNKNOWN} until it is completely written. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** Appends a block to the log tail, which the joiner receives after the snapshot. */
    public void append(Block block) {
        broken |= !tail.append(block);
    }

    /** Appends an encoded view to the log tail, which the joiner receives after the snapshot. */
    public void append(byte[] view) {
        broken |= !tail.append(view);
    }

    /** Appends a record of the given kind to the log tail; see {@link LogTail} for the kinds. */
    public void append(int kind, byte[] body) {
        broken |= !tail.append(kind, body);
    }

    /** Marks the stream as broken because the snapshot can't be written. The transfer must then restart. */
    public void fail() {
        broken = true;
    }

    /**
     * Returns true if the transfer must restart, for example because the tail has exceeded its limit or grown too long
     * compared with the snapshot, or because a spool can't be read.
     */
    public boolean isBroken() {
        return broken || isWritten() && tail.length() > limits.behindBytes() + TAIL_SHARE * snapshotBytes;
    }

    /** Returns the offset up to which the stream is available for sending. */
    public long end() {
        return isWritten() ? snapshotBytes + tail.end() : written;
    }

    /** Handles the joiner's acknowledgement of a part of the stream, which may include a retransmission request. */
    public void credit(Credit credit) {
        if (credit.received() > furthest || credit.processed() > credit.received() || credit.repeatFrom() > furthest) {
            return;
        }
        boolean isNew = credit.repeats() < followed || credit.repeats() > followed && credit.repeatFrom() < confirmed;
        if (isNew) {
            // The joiner has restarted its join, and has mistaken an old response for the answer to its new request. It
            // no longer has the bytes that it acknowledged before.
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

    /** Returns by how many bytes the log has grown since the stream began. */
    public long logBytes() {
        return tail.appendedBytes();
    }

    /** See {@link CongestionWindow#roundTripNanos}. */
    public long roundTripNanos() {
        return congestion.roundTripNanos();
    }

    /** Returns the offset up to which the joiner has received the stream. */
    public long confirmed() {
        return confirmed;
    }

    /** Returns the offset up to which the joiner has restored or applied the stream. */
    public long processed() {
        return processed;
    }

    /** Sends as many chunks as the joiner's window and the congestion window allow. */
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

    /**
     * Returns the end of the part that is being sent, either the snapshot or the tail. A chunk never contains bytes of
     * both.
     */
    private long partEnd() {
        return sent < written ? written : end();
    }

    /** Returns the next bytes to send, or null if they have to be read from a spool first. */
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
     * Sends an empty chunk with the current offset while some bytes are unacknowledged. If a broken link has lost the
     * last chunk, the joiner would otherwise not notice that anything is missing. To be called periodically.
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
     * Reads one congestion window ahead from a spool into memory. Each read has to wait for a turn of the group's
     * thread, and a busy thread has few turns.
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

    /** Reads about the given number of bytes from a spool. Returns an empty queue if the read fails. */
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

    /** Ends the stream, releases its memory, and deletes its temporary files. */
    public void close() {
        closed = true;
        tail.close();
        snapshot.discard();
    }
}
