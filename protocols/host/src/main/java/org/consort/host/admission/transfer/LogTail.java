package org.consort.host.admission.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consort.host.base.runtime.Spool;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Buffers the log entries that follow a snapshot, encoded as bytes, until the joiner has acknowledged them. The tail
 * grows for as long as the joiner is busy with the snapshot, so only its newest part stays in memory, and the rest is
 * moved to spools (temporary files). Runs on the group's thread.
 *
 * <p>Records are {@code [byte kind][int length][body]}; a block's body is {@code [int origin][int entries][bytes]}.
 */
public final class LogTail {

    /** The kind of record that contains a block. */
    public static final int BLOCK = 1;
    /** The kind of record that contains a view. */
    public static final int VIEW = 2;
    /**
     * The kind of record that contains the log position that the joiner must have reached at this point: {@code [long
     * index][long digest]}.
     */
    public static final int POSITION = 3;
    /**
     * The kind of record that ends the stream for a node that replaces its log. It contains the first record for the
     * new log of that node's protocol.
     */
    public static final int CHECKPOINT = 4;
    /**
     * The kind of record that marks the start of a new term, in which the following entries were ordered: {@code [long
     * term]}.
     */
    public static final int TERM = 5;

    /** The length of the header that precedes a record's body, in bytes. */
    public static final int HEADER = 1 + 4;

    private static final Logger LOG = PlainTextLogger.of(LogTail.class);

    /** Records are moved to a spool once they exceed the tail's memory limit divided by this number. */
    private static final int MEMORY_SHARE = 8;

    /** The number of spools into which a tail of the maximum size is split. */
    private static final int PARTS = 32;

    /**
     * The limits on the size of the tail.
     *
     * @param bytes the limit for the whole tail
     * @param memoryBytes the limit for the part in memory, most of which is only waiting to be written to a spool
     */
    public record Limits(long bytes, long memoryBytes) {}

    /** A position in a spool, and the executor that may read it. */
    record Stored(Executor executor, Source source, long offset) {}

    /** Reads bytes from a spool, like {@link Spool#read}. */
    interface Source {
        byte[] read(long offset, int most) throws IOException;
    }

    /** A spool, and the offset in the tail at which it begins. */
    private record Part(Spool spool, long begin) {}

    /**
     * The storage for data that does not fit into memory: the executor that reads and writes spools, and a supplier of
     * empty spools.
     */
    public record Overflow(Executor executor, Supplier<Spool> spools) {}

    private final Executor group;
    private final Overflow overflow;
    private final Limits limits;
    private final ArrayDeque<byte[]> records = new ArrayDeque<>();
    private final ArrayDeque<Part> spools = new ArrayDeque<>();
    private final ArrayDeque<ByteBuffer> missed = new ArrayDeque<>();
    private long missedBegin;
    private long missedEnd;
    private long memoryBegin;
    private long begin;
    private long end;
    private boolean spooling;
    private boolean failed;
    private boolean closed;

    /** Creates an empty tail. */
    public LogTail(Executor group, Overflow overflow, Limits limits) {
        this.group = group;
        this.overflow = overflow;
        this.limits = limits;
    }

    Overflow overflow() {
        return overflow;
    }

    /**
     * Starts an empty tail with records from a {@link RecentLog}. They are in memory anyway, so they don't count
     * towards the limits.
     */
    public void prepend(List<ByteBuffer> pieces) {
        missed.addAll(pieces);
        missedEnd = pieces.stream().mapToLong(ByteBuffer::remaining).sum();
        memoryBegin = missedEnd;
        begin = missedEnd;
        end = missedEnd;
    }

    /** Appends a block. Returns false if a limit is exceeded, so that the transfer has to restart. */
    public boolean append(Block block) {
        int body = 4 + 4 + block.length();
        ByteBuffer record = record(BLOCK, body);
        record.putInt(block.origin()).putInt(block.entries());
        record.put(record.position(), block.slab().bytes(), block.offset(), block.length());
        return add(record.array());
    }

    /** Appends an encoded view. Returns false if a limit is exceeded, so that the transfer has to restart. */
    public boolean append(byte[] view) {
        return add(record(VIEW, view.length).put(view).array());
    }

    boolean append(int kind, byte[] body) {
        return add(record(kind, body.length).put(body).array());
    }

    private static ByteBuffer record(int kind, int body) {
        return ByteBuffer.allocate(HEADER + body)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) kind)
                .putInt(body);
    }

    private boolean add(byte[] record) {
        records.add(record);
        end += record.length;
        spill();
        return !failed && end - begin <= limits.bytes() && end - memoryBegin <= limits.memoryBytes();
    }

    /** Moves the records that are in memory to a spool, if they exceed the threshold. */
    private void spill() {
        if (spooling || failed || closed || end - memoryBegin <= limits.memoryBytes() / MEMORY_SHARE) {
            return;
        }
        // The tail is split into several spools, so that the parts of a long tail that the joiner has already received
        // can be deleted.
        if (spools.isEmpty() || memoryBegin - spools.getLast().begin() > limits.bytes() / PARTS) {
            spools.add(new Part(overflow.spools().get(), memoryBegin));
        }
        Spool into = spools.getLast().spool();
        List<byte[]> batch = new ArrayList<>(records);
        long upTo = end;
        spooling = true;
        overflow.executor().execute(() -> {
            boolean written = write(batch, into);
            group.execute(() -> spooled(upTo, written));
        });
    }

    private static boolean write(List<byte[]> batch, Spool into) {
        try {
            for (byte[] record : batch) {
                into.write(record, 0, record.length);
            }
            return true;
        } catch (IOException e) {
            LOG.warn("CONSORT-H504 a state transfer restarts: the log after its snapshot can't be stored", e);
            return false;
        }
    }

    private void spooled(long upTo, boolean written) {
        spooling = false;
        failed |= !written;
        if (written) {
            forget(upTo);
            dropSpools();
            spill();
        }
    }

    /** Releases the records below the given offset, which the joiner has acknowledged. */
    public void release(long offset) {
        while (!missed.isEmpty() && missedBegin + missed.getFirst().remaining() <= offset) {
            missedBegin += missed.removeFirst().remaining();
        }
        begin = Math.max(missedEnd, offset);
        dropSpools();
    }

    /** Drops the records below this offset from memory. */
    private void forget(long offset) {
        while (!records.isEmpty() && memoryBegin + records.getFirst().length <= offset) {
            memoryBegin += records.removeFirst().length;
        }
    }

    /** Deletes the spools (temporary files) whose whole content the joiner has acknowledged. */
    private void dropSpools() {
        while (!spools.isEmpty() && !spooling && begin >= endOfFirst()) {
            discard(spools.remove().spool());
        }
        if (spools.isEmpty()) {
            forget(begin);
        }
    }

    private long endOfFirst() {
        return spools.stream().skip(1).mapToLong(Part::begin).findFirst().orElse(memoryBegin);
    }

    private void discard(Spool spool) {
        overflow.executor().execute(() -> spool.discard());
    }

    /** Returns the offset at which the tail ends, counted from the end of the snapshot. */
    public long end() {
        return end;
    }

    /** Returns how many bytes were appended, not counting the records that the tail was started with. */
    long appendedBytes() {
        return end - missedEnd;
    }

    /** Returns how many appended bytes the joiner has not acknowledged yet. */
    long length() {
        return end - begin;
    }

    /** Returns the position in a spool that holds the bytes at the given offset, or null if they are in memory. */
    @Nullable
    Stored stored(long offset) {
        for (Iterator<Part> last = spools.descendingIterator(); offset < memoryBegin && last.hasNext(); ) {
            Part part = last.next();
            if (part.begin() <= offset) {
                return new Stored(overflow.executor(), part.spool()::read, offset - part.begin());
            }
        }
        return null;
    }

    /**
     * Returns a copy of the bytes at the given offset, which must be in memory and not yet released. The result has
     * between 1 and {@code most} bytes, or none at the end of the tail.
     */
    public byte[] read(long offset, int most) {
        if (offset < missedEnd) {
            return readMissed(offset, most);
        }
        byte[] out = new byte[(int) Math.min(most, Math.max(0, end - offset))];
        int filled = 0;
        long at = memoryBegin;
        for (byte[] record : records) {
            if (filled == out.length) {
                break;
            }
            if (at + record.length > offset) {
                int in = (int) Math.max(0, offset - at);
                int part = Math.min(record.length - in, out.length - filled);
                System.arraycopy(record, in, out, filled, part);
                filled += part;
            }
            at += record.length;
        }
        return out;
    }

    private byte[] readMissed(long offset, int most) {
        long in = offset - missedBegin;
        for (ByteBuffer piece : missed) {
            if (in < piece.remaining()) {
                byte[] out = new byte[(int) Math.min(most, piece.remaining() - in)];
                piece.get((int) in, out);
                return out;
            }
            in -= piece.remaining();
        }
        throw new IllegalStateException("offset " + offset + " is beyond the missed records");
    }

    /** Releases the tail's memory and deletes its spools (temporary files). */
    void close() {
        closed = true;
        missed.clear();
        records.clear();
        spools.forEach(part -> discard(part.spool()));
        spools.clear();
    }
}
