package org.consort.host.transfer;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sponsor's end of a joiner's stream: sends the snapshot, then the log tail, in chunks, at most one window ahead of
 * what the joiner has confirmed. Chunks may be lost; then the joiner asks for them again from an offset.
 *
 * <p>Group's thread, except for reading the spool: this may block on a disk, and runs on the transfer executor.
 */
public final class ChunkSender {

    /** The largest chunk, in bytes. */
    public static final int CHUNK_BYTES = 1 << 18;

    /**
     * A joiner that is further behind than this many times the length of the snapshot catches up faster with a new
     * snapshot.
     */
    private static final int TAIL_SHARE = 4;

    private static final int CHUNKS_AT_ONCE = 4;

    private static final Logger LOG = LoggerFactory.getLogger(ChunkSender.class);

    /**
     * How far the joiner may be behind.
     *
     * @param windowBytes what was sent and not confirmed
     * @param behindBytes what there is and was not confirmed, beside a multiple of the snapshot's length
     */
    public record Limits(long windowBytes, long behindBytes) {}

    /** Sends a chunk; false if it can't be sent now. */
    public interface Wire {
        /**
         * Sends a part of the stream.
         *
         * @param end how much of the stream there is
         * @param followed how many of the joiner's requests to send again were followed
         */
        boolean chunk(long offset, long end, int followed, byte[] bytes);
    }

    private final Executor executor;
    private final Executor group;
    private final Wire wire;
    private final Limits limits;
    private final LogTail tail;
    private @Nullable Spool spool;
    private long snapshotBytes = -1;
    private long confirmed;
    private long sent;
    private long furthest;
    private int followed;

    /** Chunks from the spool, the first of which is at this offset: kept until the link takes them. */
    private Queue<byte[]> read = new ArrayDeque<>();

    private long readAt = -1;
    private boolean reading;
    private boolean closed;
    private boolean broken;

    /** Creates a stream whose snapshot is still being written. */
    public ChunkSender(Executor executor, Executor group, Wire wire, Limits limits, LogTail tail) {
        this.executor = executor;
        this.group = group;
        this.wire = wire;
        this.limits = limits;
        this.tail = tail;
    }

    /** The snapshot is written. */
    public void spooled(Spool written) {
        if (closed) {
            executor.execute(() -> discard(written));
            return;
        }
        spool = written;
        snapshotBytes = written.length();
    }

    /** Whether the snapshot is written. */
    public boolean isSpooled() {
        return snapshotBytes >= 0;
    }

    /** Length of the snapshot. */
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

    /** The snapshot can't be written: the transfer must begin again. */
    public void fail() {
        broken = true;
    }

    /**
     * True if the tail has exceeded its bound or grown too long compared with the snapshot, or a spool can't be read:
     * the transfer must begin again.
     */
    public boolean isBroken() {
        return broken || isSpooled() && tail.length() > limits.behindBytes() + TAIL_SHARE * snapshotBytes;
    }

    /** The end of what can be sent now. */
    public long end() {
        return snapshotBytes + tail.end();
    }

    /** The joiner confirms a part of the stream, and may need some of it again. */
    public void credit(Credit credit) {
        if (credit.offset() > furthest || credit.repeatFrom() > furthest) {
            return;
        }
        boolean isNew = credit.repeats() < followed || credit.repeats() > followed && credit.repeatFrom() < confirmed;
        if (isNew) {
            // The joiner has begun again, and took an old answer for the one to its new request. It lacks what it
            // confirmed before.
            broken = true;
            return;
        }
        confirmed = Math.max(confirmed, credit.offset());
        if (credit.repeats() > followed) {
            followed = credit.repeats();
            sent = credit.repeatFrom();
        }
        sent = Math.max(sent, confirmed);
        if (confirmed > snapshotBytes) {
            tail.release(confirmed - snapshotBytes);
        }
    }

    /** What the joiner confirmed. */
    public long confirmed() {
        return confirmed;
    }

    /** Sends what the window allows. */
    public void pump() {
        while (isSpooled()
                && !reading
                && !closed
                && !broken
                && sent < end()
                && sent < confirmed + limits.windowBytes()) {
            byte[] bytes = readAt == sent ? read.peek() : null;
            if (bytes == null) {
                LogTail.Stored stored = stored(sent);
                if (stored != null) {
                    readSpool(stored, sent);
                    return;
                }
                bytes = tail.read(sent - snapshotBytes, CHUNK_BYTES);
            }
            if (!wire.chunk(sent, end(), followed, bytes)) {
                return;
            }
            sent += bytes.length;
            furthest = Math.max(furthest, sent);
            if (bytes == read.peek()) {
                read.remove();
                readAt = sent;
            }
        }
    }

    /**
     * Says how far the stream has come, in an empty chunk, as long as not all of it is confirmed: if a link broke and lost the last
     * chunk, the joiner would not notice otherwise that something is missing. To be called periodically.
     */
    public void remind() {
        if (isSpooled() && !reading && !closed && sent > confirmed) {
            wire.chunk(sent, end(), followed, new byte[0]);
        }
    }

    private LogTail.@Nullable Stored stored(long offset) {
        Spool snapshot = spool;
        return snapshot != null && offset < snapshotBytes
                ? new LogTail.Stored(executor, snapshot, offset)
                : tail.stored(offset - snapshotBytes);
    }

    private void readSpool(LogTail.Stored from, long offset) {
        reading = true;
        from.executor().execute(() -> {
            Queue<byte[]> chunks = read(from);
            group.execute(() -> wasRead(offset, chunks));
        });
    }

    /** Reads several chunks at once, since each read needs a turn of the group's thread. */
    private static Queue<byte[]> read(LogTail.Stored from) {
        Queue<byte[]> chunks = new ArrayDeque<>();
        try {
            long at = from.offset();
            while (chunks.size() < CHUNKS_AT_ONCE && at < from.spool().length()) {
                byte[] chunk = from.spool().read(at, CHUNK_BYTES);
                chunks.add(chunk);
                at += chunk.length;
            }
            return chunks;
        } catch (IOException e) {
            LOG.warn("CONSORT-H502 a state transfer is aborted: its spool file can't be read", e);
            return new ArrayDeque<>();
        }
    }

    private void wasRead(long offset, Queue<byte[]> chunks) {
        reading = false;
        if (closed) {
            return;
        }
        if (chunks.isEmpty()) {
            broken = true;
            return;
        }
        read = chunks;
        readAt = offset;
        pump();
    }

    /** Releases everything. */
    public void close() {
        closed = true;
        tail.close();
        Spool written = spool;
        if (written != null) {
            executor.execute(() -> discard(written));
        }
    }

    /** Closes a spool whose content nobody needs. */
    public static void discard(Spool spool) {
        try {
            spool.close();
        } catch (IOException e) {
            LOG.warn("CONSORT-H503 a temporary file of a state transfer can't be deleted", e);
        }
    }
}
