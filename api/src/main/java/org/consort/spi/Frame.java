package org.consort.spi;

import java.nio.ByteBuffer;
import java.util.Map;
import org.consort.MemberId;

/**
 * An outgoing frame. It consists of small fields, which are copied into it, and of ranges of slabs, which are not
 * copied.
 *
 * <p>A frame is reusable: its owner fills it, offers it to a transport, and clears it. During the offer the transport
 * copies the bytes or retains the slabs. The frame itself does not retain its slabs, so the owner must hold them during
 * the offer.
 */
public final class Frame {

    private static final int INITIAL_PARTS = 16;

    private final ByteWriter fields = new ByteWriter(1024);
    private Slab[] slabs = new Slab[INITIAL_PARTS];
    private int[] fieldEnds = new int[INITIAL_PARTS];
    private int[] offsets = new int[INITIAL_PARTS];
    private int[] lengths = new int[INITIAL_PARTS];
    private int ranges;
    private int rangeBytes;

    /** Empties the frame by removing all its fields and slab ranges. */
    public Frame clear() {
        java.util.Arrays.fill(slabs, 0, ranges, null);
        fields.bytes().clear();
        ranges = 0;
        rangeBytes = 0;
        return this;
    }

    /** Length of the frame, in bytes. */
    public int length() {
        return fields.length() + rangeBytes;
    }

    /** Appends a byte. */
    public Frame putByte(int value) {
        fields.putByte(value);
        return this;
    }

    /** Appends 4 bytes, little-endian. */
    public Frame putInt(int value) {
        fields.putInt(value);
        return this;
    }

    /** Appends 8 bytes, little-endian. */
    public Frame putLong(long value) {
        fields.putLong(value);
        return this;
    }

    /** Appends a copy of the remaining bytes; does not change the source's position. */
    public Frame putCopy(ByteBuffer source) {
        fields.putRaw(source);
        return this;
    }

    /** Appends a member's identity; {@link ByteReader#getId} reads it. */
    public Frame putId(MemberId id) {
        fields.putId(id);
        return this;
    }

    /** Appends a map of strings to strings; {@link ByteReader#getTexts} reads it. */
    public Frame putTexts(Map<String, String> texts) {
        fields.putTexts(texts);
        return this;
    }

    /**
     * Overwrites 4 bytes that were appended earlier.
     *
     * @param fieldPosition the value of {@link #fieldPosition} before they were appended
     */
    public Frame setInt(int fieldPosition, int value) {
        fields.bytes().putInt(fieldPosition, value);
        return this;
    }

    /** The offset in {@link #fields} at which the next field is written. */
    public int fieldPosition() {
        return fields.length();
    }

    /** Appends a range of a slab without copying. */
    public Frame putRange(Slab slab, int offset, int rangeLength) {
        java.util.Objects.checkFromIndexSize(offset, rangeLength, slab.bytes().capacity());
        if (ranges == slabs.length) {
            int more = ranges * 2;
            slabs = java.util.Arrays.copyOf(slabs, more);
            fieldEnds = java.util.Arrays.copyOf(fieldEnds, more);
            offsets = java.util.Arrays.copyOf(offsets, more);
            lengths = java.util.Arrays.copyOf(lengths, more);
        }
        slabs[ranges] = slab;
        fieldEnds[ranges] = fields.length();
        offsets[ranges] = offset;
        lengths[ranges] = rangeLength;
        ranges++;
        rangeBytes += rangeLength;
        return this;
    }

    /** Number of slab ranges. */
    public int ranges() {
        return ranges;
    }

    /** Returns the slab that holds the range with the given index. */
    public Slab slab(int range) {
        return slabs[java.util.Objects.checkIndex(range, ranges)];
    }

    /** Returns the offset in its slab of the range with the given index. */
    public int offset(int range) {
        return offsets[java.util.Objects.checkIndex(range, ranges)];
    }

    /** Returns the length in bytes of the range with the given index. */
    public int rangeLength(int range) {
        return lengths[java.util.Objects.checkIndex(range, ranges)];
    }

    /**
     * Returns the buffer that holds the copied fields. In the frame, the bytes {@code [fieldEnd(r - 1), fieldEnd(r))}
     * of this buffer come immediately before range {@code r}, and the bytes from the last {@code fieldEnd} to
     * {@link #fieldPosition} come after all ranges. The buffer is shared, so use only absolute positions.
     */
    public ByteBuffer fields() {
        return fields.bytes();
    }

    /** The offset in {@link #fields} at which a range is inserted. */
    public int fieldEnd(int range) {
        return fieldEnds[java.util.Objects.checkIndex(range, ranges)];
    }

    /** Copies the whole frame to the target's position, and advances it by {@link #length}. */
    public void writeTo(ByteBuffer target) {
        int field = 0;
        for (int range = 0; range < ranges; range++) {
            copyFields(field, fieldEnds[range], target);
            field = fieldEnds[range];
            int at = target.position();
            target.put(at, slabs[range].bytes(), offsets[range], lengths[range]);
            target.position(at + lengths[range]);
        }
        copyFields(field, fields.length(), target);
    }

    private void copyFields(int from, int to, ByteBuffer target) {
        int at = target.position();
        target.put(at, fields.bytes(), from, to - from);
        target.position(at + to - from);
    }
}
