package org.consort.host.admission.transfer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest part of the log in memory, so that a node that rejoins with its own state needs to receive only the
 * entries that it has missed. The records have the format of a {@link LogTail}, and each is preceded by the log
 * position at which it is applied. Appending costs one copy. Under load, segments are reused, so nothing is allocated.
 * Runs on the group's thread.
 */
public final class RecentLog {

    /**
     * The maximum size of a regular segment. It is slightly less than 1 MiB, so that the array and its header fit into
     * one region of a G1 heap.
     */
    private static final int SEGMENT_BYTES = (1 << 20) - 64;

    private static final int SMALLEST_SEGMENT_BYTES = 1 << 13;
    private static final int MIN_SEGMENTS = 8;
    private static final int POSITION_BODY_BYTES = 2 * Long.BYTES;
    private static final int POSITION_BYTES = LogTail.HEADER + POSITION_BODY_BYTES;

    /** A buffer of consecutive records. A record never spans two segments. */
    private static final class Segment {
        final ByteBuffer bytes;

        /** The index of the last log entry before this segment's first record. */
        long index;

        /** True if a state transfer may still read this segment, so that it must not be reused. */
        boolean isShared;

        Segment(int capacity) {
            bytes = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
        }
    }

    private final LongSupplier limit;
    private int segmentBytes;
    private final ArrayDeque<Segment> segments = new ArrayDeque<>();
    private final ArrayDeque<Segment> spare = new ArrayDeque<>();
    private long heldBytes;
    private long lastIndex;
    private long lastDigest;

    /** @param limitBytes the memory limit; the oldest records are dropped to stay within it */
    public RecentLog(LongSupplier limitBytes) {
        this.limit = limitBytes;
    }

    /** Drops all records and releases the memory. The next record that is appended follows the given log position. */
    public void restart(long index, long digest) {
        segments.clear();
        spare.clear();
        heldBytes = 0;
        advance(index, digest);
    }

    /** Appends a block. The index and digest are the log position after the block. */
    public void append(Block block, long index, long digest) {
        int length = block.length();
        ByteBuffer to = record(LogTail.BLOCK, 2 * Integer.BYTES + length);
        if (to != null) {
            to.putInt(block.origin()).putInt(block.entries());
            to.put(to.position(), block.slab().bytes(), block.offset(), length);
            to.position(to.position() + length);
        }
        advance(index, digest);
    }

    /** Appends an encoded view. The index and digest are the log position after the view. */
    public void append(byte[] view, long index, long digest) {
        ByteBuffer to = record(LogTail.VIEW, view.length);
        if (to != null) {
            to.put(view);
        }
        advance(index, digest);
    }

    private void advance(long index, long digest) {
        lastIndex = index;
        lastDigest = digest;
    }

    /** Begins a record, and returns the buffer for its body, or null if the record is larger than the memory limit. */
    private @Nullable ByteBuffer record(int kind, int bodyBytes) {
        int needed = POSITION_BYTES + LogTail.HEADER + bodyBytes;
        Segment last = segments.peekLast();
        if (last == null || last.bytes.remaining() < needed) {
            last = addSegment(needed);
        }
        return last == null ? null : putPosition(last.bytes).put((byte) kind).putInt(bodyBytes);
    }

    private ByteBuffer putPosition(ByteBuffer to) {
        return to.put((byte) LogTail.POSITION)
                .putInt(POSITION_BODY_BYTES)
                .putLong(lastIndex)
                .putLong(lastDigest);
    }

    private @Nullable Segment addSegment(int needed) {
        long limitBytes = limit.getAsLong();
        int fitting = (int) Math.min(SEGMENT_BYTES, limitBytes / MIN_SEGMENTS);
        if (fitting != segmentBytes) {
            segmentBytes = fitting;
            spare.clear();
        }
        // Segments grow with the log, so that a quiet group needs little memory.
        long grown = spare.isEmpty() ? Math.max(SMALLEST_SEGMENT_BYTES, heldBytes) : segmentBytes;
        int capacity = (int) Math.max(needed, Math.min(segmentBytes, grown));
        while (!segments.isEmpty() && heldBytes + capacity > limitBytes) {
            dropFirst();
        }
        if (capacity > limitBytes) {
            return null;
        }
        Segment next = capacity == segmentBytes ? spare.poll() : null;
        if (next == null) {
            spare.clear();
            next = new Segment(capacity);
        }
        next.bytes.clear();
        next.index = lastIndex;
        segments.add(next);
        heldBytes += capacity;
        return next;
    }

    private void dropFirst() {
        Segment first = segments.remove();
        heldBytes -= first.bytes.capacity();
        if (!first.isShared && first.bytes.capacity() == segmentBytes) {
            spare.add(first);
        }
    }

    /**
     * Drops the segments that contain no entry after the given index. To be called periodically, because it also
     * gradually releases unused spare segments.
     */
    public void trim(long index) {
        for (int unused = (spare.size() + 7) / 8; unused > 0; unused--) {
            spare.remove();
        }
        while (!segments.isEmpty() && endOfFirst() <= index) {
            dropFirst();
        }
    }

    private long endOfFirst() {
        Segment first = segments.remove();
        Segment second = segments.peek();
        segments.addFirst(first);
        return second == null ? lastIndex : second.index;
    }

    /** Returns the index of the oldest log position after which all records are still available. */
    public long firstIndex() {
        Segment first = segments.peek();
        return first == null ? lastIndex : first.index;
    }

    /** Returns the memory that the segments with records use, in bytes. */
    public long heldBytes() {
        return heldBytes;
    }

    /**
     * Returns true if the given position is part of this log's history, and all records after it are still available.
     */
    public boolean contains(long index, long digest) {
        if (index == lastIndex) {
            return digest == lastDigest;
        }
        Segment segment = segmentAt(index);
        return segment != null && find(segment, index, digest).isPresent();
    }

    /**
     * Returns the records after a position that this log {@linkplain #contains contains}, followed by a record of the
     * final position. The records are not copied, and do not change afterwards.
     */
    public List<ByteBuffer> after(long index, long digest) {
        List<ByteBuffer> pieces = new ArrayList<>();
        Segment start = index == lastIndex ? null : segmentAt(index);
        for (Segment segment : segments) {
            if (segment == start || !pieces.isEmpty()) {
                int from = segment == start ? find(segment, index, digest).orElseThrow() : 0;
                segment.isShared = true;
                pieces.add(segment.bytes.slice(from, segment.bytes.position() - from));
            }
        }
        ByteBuffer end = ByteBuffer.allocate(POSITION_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        pieces.add(putPosition(end).flip());
        return pieces;
    }

    private @Nullable Segment segmentAt(long index) {
        Segment found = null;
        for (Segment segment : segments) {
            found = segment.index <= index ? segment : found;
        }
        return found;
    }

    private static OptionalInt find(Segment segment, long index, long digest) {
        ByteBuffer bytes = segment.bytes;
        for (int at = 0; at < bytes.position(); at += LogTail.HEADER + bytes.getInt(at + 1)) {
            int body = at + LogTail.HEADER;
            if (bytes.get(at) == LogTail.POSITION
                    && bytes.getLong(body) == index
                    && bytes.getLong(body + Long.BYTES) == digest) {
                return OptionalInt.of(at);
            }
        }
        return OptionalInt.empty();
    }
}
