package org.consort.database;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.consort.internal.Utf8;

/** The key of a row, as a sequence of bytes. Keys are ordered lexicographically by their unsigned bytes. Immutable. */
public final class Key implements Comparable<Key> {

    /** The longest key, in bytes. */
    public static final int LIMIT = 8192;

    /** The empty key, which sorts before all others. No row can have it, but a range can start with it. */
    public static final Key FIRST = new Key(new byte[0]);

    private final byte[] bytes;

    private Key(byte[] bytes) {
        if (bytes.length > LIMIT) {
            throw new IllegalArgumentException("a key of " + bytes.length + " bytes exceeds the limit of " + LIMIT
                    + ": use a shorter key, such as a digest");
        }
        this.bytes = bytes;
    }

    /**
     * Returns the key with the UTF-8 bytes of a string.
     *
     * @throws IllegalArgumentException if it is too long, or has an unpaired surrogate
     */
    public static Key of(String text) {
        return new Key(Utf8.encode(text));
    }

    /**
     * A key of these bytes, which are copied.
     *
     * @throws IllegalArgumentException if it is too long
     */
    public static Key of(byte[] bytes) {
        return new Key(bytes.clone());
    }

    /** Returns an 8-byte key for a number. These keys sort in numeric order. */
    public static Key of(long number) {
        return new Key(
                ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array());
    }

    /** A copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** The length, in bytes. */
    public int length() {
        return bytes.length;
    }

    /**
     * <b>For implementers of models only.</b> Writes the bytes at the buffer's position, without the copy that
     * {@link #bytes} makes.
     */
    public void putInto(ByteBuffer buffer) {
        buffer.put(bytes);
    }

    /**
     * Returns the smallest key that is greater than this one. The greatest possible key, {@value #LIMIT} bytes of
     * {@code 0xff}, returns itself.
     */
    public Key next() {
        return bytes.length == LIMIT ? behind().orElse(this) : new Key(Arrays.copyOf(bytes, bytes.length + 1));
    }

    /** The smallest key that is greater than all keys that begin with this one; empty if there is none. */
    Optional<Key> behind() {
        for (int end = bytes.length; end > 0; end--) {
            if (bytes[end - 1] != (byte) 0xff) {
                byte[] behind = Arrays.copyOf(bytes, end);
                behind[end - 1]++;
                return Optional.of(new Key(behind));
            }
        }
        return Optional.empty();
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the key as text or, if it is not text, as {@code 0x} and hexadecimal digits. */
    @Override
    public String toString() {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.chars().noneMatch(Character::isISOControl)) {
                return text;
            }
        } catch (CharacterCodingException e) {
            // The bytes are not valid UTF-8, so the key is shown in hexadecimal.
            return hex();
        }
        return hex();
    }

    private String hex() {
        return "0x" + HexFormat.of().formatHex(bytes);
    }
}
