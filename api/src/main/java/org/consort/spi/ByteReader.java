package org.consort.spi;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Decodes untrusted bytes: frames, handshakes, log entries and snapshots. Each length, count and range is checked
 * before memory is allocated. For invalid bytes it throws {@link MalformedException} and nothing else. Numbers are
 * little-endian. It is the counterpart of {@link ByteWriter} and {@link Frame}, and is not thread-safe.
 *
 * <p>Read the whole input and call {@link #atEnd} before you act on it, so that invalid input changes nothing. To read
 * it twice, first to check it and then to process it, use a {@link #copy} for the first pass.
 */
public final class ByteReader {

    /** The longest text, in bytes. */
    public static final int TEXT_LIMIT = 1 << 16;

    /** Upper limit of counters. It is far below an overflow, so sums of a few counters are safe. */
    public static final long COUNTER_LIMIT = 1L << 60;

    private final @Nullable Slab slab;
    private final ByteBuffer bytes;
    private final int end;
    private int position;

    /** Creates a reader for a range of a slab. The caller must hold the slab while the reader is in use. */
    public ByteReader(Slab slab, int offset, int length) {
        this(slab, slab.bytes(), offset, length);
    }

    private ByteReader(@Nullable Slab slab, ByteBuffer bytes, int offset, int length) {
        this.slab = slab;
        this.bytes = bytes;
        this.position = offset;
        this.end = offset + length;
    }

    /** Returns a reader for an array. */
    public static ByteReader of(byte[] array) {
        return new ByteReader(Slab.of(ByteBuffer.wrap(array)), 0, array.length);
    }

    /**
     * Returns a reader for the remaining bytes of a buffer, whatever its byte order. The buffer is neither copied nor
     * changed.
     */
    public static ByteReader of(ByteBuffer buffer) {
        ByteBuffer littleEndian = buffer.order().equals(ByteOrder.LITTLE_ENDIAN)
                ? buffer
                : buffer.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        return new ByteReader(null, littleEndian, buffer.position(), buffer.remaining());
    }

    /**
     * Returns the slab that contains the bytes. The slab is borrowed: retain it if you need it later.
     *
     * @throws IllegalStateException if this reader was created from a {@link ByteBuffer}
     */
    public Slab slab() {
        if (slab == null) {
            throw new IllegalStateException("this reader reads a buffer, not a slab");
        }
        return slab;
    }

    /**
     * Returns the underlying buffer, to which the results of {@link #position} and {@link #skip} refer. The buffer is
     * shared, so use only absolute positions.
     */
    public ByteBuffer buffer() {
        return bytes;
    }

    /** Position of the next byte in the slab or buffer. */
    public int position() {
        return position;
    }

    /**
     * Returns an independent reader at the same position. If the copy does not escape the calling method, it needs no
     * heap allocation.
     */
    public ByteReader copy() {
        return new ByteReader(slab, bytes, position, end - position);
    }

    /** Number of bytes that were not read yet. */
    public int remaining() {
        return end - position;
    }

    /** Returns true if there are bytes that have not been read yet. */
    public boolean hasRemaining() {
        return position < end;
    }

    /** Reads an unsigned byte, from 0 to 255. */
    public int getByte() {
        need(Byte.BYTES);
        return bytes.get(position++) & 0xff;
    }

    /** Reads a boolean that is encoded as one byte, which must be 0 or 1. */
    public boolean getFlag() {
        int value = getByte();
        check(value <= 1, "a flag out of range");
        return value == 1;
    }

    /** Reads an enum constant that is encoded as its ordinal in one byte. */
    public <E extends Enum<E>> E getEnum(E[] constants) {
        return constants[(int) within(getByte(), 0, constants.length - 1)];
    }

    /** Reads an unsigned 2-byte integer, from 0 to 65,535. */
    public int getShort() {
        return bytes.getShort(skip(Short.BYTES)) & 0xffff;
    }

    /** Reads a 4-byte integer. */
    public int getInt() {
        need(Integer.BYTES);
        int value = bytes.getInt(position);
        position += Integer.BYTES;
        return value;
    }

    /** Reads a 4-byte integer, which must be within the inclusive bounds. */
    public int getInt(int min, int max) {
        return (int) within(getInt(), min, max);
    }

    /** Reads an 8-byte integer. */
    public long getLong() {
        need(Long.BYTES);
        long value = bytes.getLong(position);
        position += Long.BYTES;
        return value;
    }

    /** Reads an 8-byte integer, which must be within the inclusive bounds. */
    public long getLong(long min, long max) {
        return within(getLong(), min, max);
    }

    /** Reads an 8-byte floating-point number, which must be finite. Negative zero is read as zero. */
    public double getFiniteDouble() {
        double value = Double.longBitsToDouble(getLong());
        check(Double.isFinite(value), "a number that is not finite");
        return value + 0.0;
    }

    /** Reads an 8-byte counter, which must not be negative, and must be below {@link #COUNTER_LIMIT}. */
    public long getCounter() {
        long value = getLong();
        check(value >= 0 && value < COUNTER_LIMIT, "a counter out of range");
        return value;
    }

    /** Reads a member's ordinal: a 4-byte integer, which must not be negative. */
    public int getOrdinal() {
        int value = getInt();
        check(value >= 0, "a negative ordinal");
        return value;
    }

    /**
     * Reads a 4-byte element count. Checks that the count is within the limit, and that enough bytes remain for that
     * many elements of {@code minBytesEach} bytes each.
     */
    public int count(int limit, int minBytesEach) {
        int count = getInt();
        check(count >= 0 && count <= limit && (long) count * minBytesEach <= end - position, "a count out of range");
        return count;
    }

    /** Skips {@code length} bytes, and returns the position of the first skipped byte. */
    public int skip(int length) {
        check(length >= 0, "a negative length");
        need(length);
        int at = position;
        position += length;
        return at;
    }

    /** Returns a copy of the next {@code length} bytes, which have no length prefix. */
    public byte[] getRaw(int length) {
        int at = skip(length);
        byte[] copy = new byte[length];
        bytes.get(at, copy);
        return copy;
    }

    /**
     * Returns a view of the next {@code length} bytes, which have no length prefix. The view is valid as long as the
     * input is.
     */
    public ByteBuffer getRawView(int length) {
        return bytes.slice(skip(length), length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Reads a string of {@code length} bytes in strict UTF-8, without a length prefix. */
    public String getRawText(int length) {
        byte[] utf8 = getRaw(length);
        String text = new String(utf8, StandardCharsets.UTF_8);
        // Decoding replaces invalid bytes with U+FFFD. A valid text may also contain that character, but a valid text
        // encodes back to the original bytes.
        check(
                text.indexOf(0xfffd) < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8),
                "text that is not UTF-8");
        return text;
    }

    /** Returns a copy of all remaining bytes, whose number must be within the limit. */
    public byte[] getRest(int limit) {
        return getRaw((int) within(remaining(), 0, limit));
    }

    /** Returns a view of all remaining bytes. The view is valid as long as the input is. */
    public ByteBuffer getRestView() {
        return getRawView(remaining());
    }

    /** Returns a copy of a byte array with a 4-byte length prefix. The length must be within the limit. */
    public byte[] getBytes(int limit) {
        return getRaw(count(limit, 1));
    }

    /** Like {@link #getBytes}, but returns a view instead of a copy. The view is valid as long as the input is. */
    public ByteBuffer getBytesView(int limit) {
        return getRawView(count(limit, 1));
    }

    /** Reads a string of at most {@link #TEXT_LIMIT} bytes; see {@link #getText(int)}. */
    public String getText() {
        return getText(TEXT_LIMIT);
    }

    /** Reads a string in strict UTF-8 with a 4-byte length prefix. The length must be within the limit. */
    public String getText(int limitBytes) {
        return getRawText(count(limitBytes, 1));
    }

    /**
     * Reads a list with a 4-byte count prefix. The count must be within the limit, and each element must take at least
     * one byte.
     */
    public <T> List<T> getList(int limit, Function<ByteReader, T> element) {
        int count = count(limit, 1);
        List<T> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(element.apply(this));
        }
        return elements;
    }

    /** Reads a map of string names and values. The map keeps the order in which the pairs were written. */
    public Map<String, String> getTexts() {
        int count = count(Integer.MAX_VALUE, 2 * Integer.BYTES);
        Map<String, String> texts = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            texts.put(getText(), getText());
        }
        return texts;
    }

    /** Reads a member's identity: its name and its incarnation. */
    public MemberId getId() {
        String name = getText();
        long incarnation = getLong();
        try {
            return new MemberId(name, incarnation);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("a member with a bad name");
        }
    }

    /** Throws {@link MalformedException} if there are bytes left. */
    public void atEnd() {
        check(position == end, "bytes left over");
    }

    /** Throws {@link MalformedException} with this message if the condition is false. */
    public void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new MalformedException(otherwise);
        }
    }

    private static long within(long value, long min, long max) {
        if (value < min || value > max) {
            throw new MalformedException(value + " is not from " + min + " to " + max);
        }
        return value;
    }

    private void need(int length) {
        check(length <= end - position, "cut off");
    }
}
