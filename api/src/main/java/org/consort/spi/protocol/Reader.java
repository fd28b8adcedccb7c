package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;

/**
 * Reads bytes from the network and does not trust them. Each length, count and range is checked before memory is allocated. For invalid bytes it
 * throws {@link BadFrameException} and nothing else. The counterpart of {@link Frame}.
 *
 * <p>A protocol creates a reader for each frame, reads the frame to {@link #atEnd}, and only then acts on it. So an invalid frame changes nothing. To
 * read a frame twice, first to check it and then to process it, use a {@link #copy} for the first time.
 */
public final class Reader {

    /** The longest text, in bytes. */
    public static final int TEXT_LIMIT = 1 << 16;

    /** Upper limit of counters. It is far below an overflow, so sums of a few counters are safe. */
    public static final long COUNTER_LIMIT = 1L << 60;

    private final Slab slab;
    private final ByteBuffer bytes;
    private final int end;
    private int position;

    /** Reads a range of a slab, which must be held meanwhile. */
    public Reader(Slab slab, int offset, int length) {
        this.slab = slab;
        this.bytes = slab.bytes();
        this.position = offset;
        this.end = offset + length;
    }

    /** Reads an array. */
    public static Reader of(byte[] array) {
        return new Reader(Slab.of(ByteBuffer.wrap(array)), 0, array.length);
    }

    /** The slab with the bytes; borrowed. */
    public Slab slab() {
        return slab;
    }

    /** Position of the next byte in the slab. */
    public int position() {
        return position;
    }

    /** A reader with the same position. If it does not leave the method that creates it, it needs no allocation. */
    public Reader copy() {
        return new Reader(slab, position, end - position);
    }

    /** Number of bytes that were not read yet. */
    public int remaining() {
        return end - position;
    }

    /** A byte, 0 to 255. */
    public int getByte() {
        need(Byte.BYTES);
        return bytes.get(position++) & 0xff;
    }

    /** A byte that is 0 or 1. */
    public boolean getFlag() {
        int value = getByte();
        check(value <= 1, "a flag out of range");
        return value == 1;
    }

    /** 4 bytes, little-endian. */
    public int getInt() {
        need(Integer.BYTES);
        int value = bytes.getInt(position);
        position += Integer.BYTES;
        return value;
    }

    /** 8 bytes, little-endian. */
    public long getLong() {
        need(Long.BYTES);
        long value = bytes.getLong(position);
        position += Long.BYTES;
        return value;
    }

    /** A counter of 8 bytes: not negative, and below {@link #COUNTER_LIMIT}. */
    public long getCounter() {
        long value = getLong();
        check(value >= 0 && value < COUNTER_LIMIT, "a counter out of range");
        return value;
    }

    /** An integer of 4 bytes that is not negative. */
    public int getOrdinal() {
        int value = getInt();
        check(value >= 0, "a negative ordinal");
        return value;
    }

    /** A count of 4 bytes. Checks that it is within the limit, and that the remaining bytes suffice for this many elements of this minimum size. */
    public int count(int limit, int leastBytesEach) {
        int count = getInt();
        check(count >= 0 && count <= limit && (long) count * leastBytesEach <= end - position, "a count out of range");
        return count;
    }

    /** Skips bytes and returns the position of the first. */
    public int skip(int length) {
        check(length >= 0, "a negative length");
        need(length);
        int at = position;
        position += length;
        return at;
    }

    /** A copy of bytes, which begin with their length. The length must be within the limit. */
    public byte[] getBytes(int limit) {
        byte[] copy = new byte[count(limit, 1)];
        bytes.get(skip(copy.length), copy);
        return copy;
    }

    /** A text in UTF-8, which begins with its length, at most {@link #TEXT_LIMIT}. */
    public String getText() {
        int length = count(TEXT_LIMIT, 1);
        int at = skip(length);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.slice(at, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new BadFrameException("text that is not UTF-8");
        }
    }

    /** Names and values, in the order in which they were written. */
    public Map<String, String> getTexts() {
        int count = count(Integer.MAX_VALUE, 2 * Integer.BYTES);
        Map<String, String> texts = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            texts.put(getText(), getText());
        }
        return texts;
    }

    /** A member's identity: name and incarnation. */
    public MemberId getId() {
        String name = getText();
        long incarnation = getLong();
        try {
            return new MemberId(name, incarnation);
        } catch (IllegalArgumentException e) {
            throw new BadFrameException("a member with a bad name");
        }
    }

    /** Throws {@link BadFrameException} if there are bytes left. */
    public void atEnd() {
        check(position == end, "bytes left over");
    }

    /** Throws {@link BadFrameException} with this message if the condition is false. */
    public void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new BadFrameException(otherwise);
        }
    }

    private void need(int length) {
        check(length <= end - position, "cut off");
    }
}
