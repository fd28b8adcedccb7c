package org.consort.spi;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.consort.MemberId;
import org.consort.internal.Utf8;

/**
 * Writes numbers, texts and bytes into a heap buffer that grows as needed. Numbers are little-endian. Each {@code put}
 * method has a {@code get} method in {@link ByteReader}. It is not thread-safe.
 *
 * <p>To send payloads without copying them, use a {@link Frame}.
 */
public final class ByteWriter {

    private static final int DEFAULT_BYTES = 256;
    private static final int LARGEST_ARRAY = Integer.MAX_VALUE - 8;

    private ByteBuffer bytes;

    /** Creates a writer for a small message. */
    public ByteWriter() {
        this(DEFAULT_BYTES);
    }

    /** Creates a writer with an initial capacity of {@code expectedBytes}. */
    public ByteWriter(int expectedBytes) {
        bytes = ByteBuffer.allocate(expectedBytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Appends the lowest byte of the value. */
    public ByteWriter putByte(int value) {
        room(Byte.BYTES).put((byte) value);
        return this;
    }

    /** Appends a byte that is 0 or 1. */
    public ByteWriter putFlag(boolean value) {
        return putByte(value ? 1 : 0);
    }

    /** Appends the lowest 2 bytes of the value. */
    public ByteWriter putShort(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    /** Appends 4 bytes. */
    public ByteWriter putInt(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    /** Appends 8 bytes. */
    public ByteWriter putLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    /** Appends a floating-point number in 8 bytes. */
    public ByteWriter putDouble(double value) {
        return putLong(Double.doubleToLongBits(value));
    }

    /** Appends the bytes without a length prefix. */
    public ByteWriter putRaw(byte[] value) {
        room(value.length).put(value);
        return this;
    }

    /**
     * Appends the remaining bytes of the source without a length prefix. The position of the source does not change.
     */
    public ByteWriter putRaw(ByteBuffer source) {
        int length = source.remaining();
        ByteBuffer target = room(length);
        int at = target.position();
        target.put(at, source, source.position(), length).position(at + length);
        return this;
    }

    /** Appends the bytes with a 4-byte length prefix. */
    public ByteWriter putBytes(byte[] value) {
        return putInt(value.length).putRaw(value);
    }

    /**
     * Appends the remaining bytes of the source with a 4-byte length prefix. The position of the source does not
     * change.
     */
    public ByteWriter putBytes(ByteBuffer source) {
        return putInt(source.remaining()).putRaw(source);
    }

    /**
     * Appends a string in UTF-8 with a 4-byte length prefix. An unpaired surrogate becomes {@code ?}; see {@link Utf8}
     * for user-supplied strings.
     */
    public ByteWriter putText(String value) {
        return putBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Appends a map of string names and values. The pairs are sorted by name, so that equal maps are encoded as equal
     * bytes.
     */
    public ByteWriter putTexts(Map<String, String> texts) {
        putInt(texts.size());
        new TreeMap<>(texts).forEach((name, value) -> putText(name).putText(value));
        return this;
    }

    /** Appends a member's identity: name and incarnation. */
    public ByteWriter putId(MemberId id) {
        return putText(id.name()).putLong(id.incarnation());
    }

    /** Appends the number of elements in 4 bytes, and each element. */
    public <T> ByteWriter putList(Collection<T> elements, BiConsumer<ByteWriter, T> element) {
        putInt(elements.size());
        elements.forEach(each -> element.accept(this, each));
        return this;
    }

    /** Returns the writer's internal buffer without copying it, for use by {@link Frame}. */
    ByteBuffer bytes() {
        return bytes;
    }

    /** Number of bytes written. */
    public int length() {
        return bytes.position();
    }

    /** A view of the bytes written so far, without a copy. */
    public ByteBuffer buffer() {
        return bytes.duplicate().flip().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A copy of the bytes written so far. */
    public byte[] toBytes() {
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /**
     * Writes the bytes written so far to a stream, and empties this writer. Views from {@link #buffer} become invalid.
     */
    public void drainTo(OutputStream out) throws IOException {
        out.write(bytes.array(), 0, bytes.position());
        bytes.clear();
    }

    /**
     * Returns the writer's own buffer, after ensuring that it has room for at least {@code moreBytes} more bytes. Use
     * it for types that can only copy themselves into a {@link ByteBuffer}. Bytes that are put at the buffer's position
     * are appended to the output. The buffer is valid until the next call of a method of this writer.
     */
    public ByteBuffer room(int moreBytes) {
        if (bytes.remaining() < moreBytes) {
            int needed = Math.addExact(bytes.position(), moreBytes);
            int capacity = Math.max(needed, (int) Math.min(LARGEST_ARRAY, 2L * bytes.capacity()));
            bytes = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(bytes.flip());
        }
        return bytes;
    }
}
