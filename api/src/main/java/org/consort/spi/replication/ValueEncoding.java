package org.consort.spi.replication;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes arguments and results of services as bytes, by the types that the interface declares. Equal values must have
 * equal bytes; otherwise results can't be compared. Thread-safe.
 */
public interface ValueEncoding {

    /**
     * Returns the name of the encoding. Each call of a service contains this name, and is refused if the service uses
     * another encoding.
     */
    String name();

    /**
     * Checks that values of a type can be encoded.
     *
     * @throws IllegalArgumentException if they can't; the message states which type can't be encoded, and what to do
     */
    void check(Type type);

    /**
     * Writes a value.
     *
     * @throws IllegalArgumentException if it can't be encoded
     * @throws IOException if the stream accepts no more bytes: the value is too large
     */
    void write(@Nullable Object value, Type type, OutputStream out) throws IOException;

    /**
     * Reads a value from the buffer's position, and advances it. The bytes are not trusted: check each length before
     * you allocate memory.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    @Nullable
    Object read(ByteBuffer in, Type type);

    /**
     * Returns the bytes to store when a value replaces a stored one. An encoding that skips unknown parts when it reads
     * adds those parts, so that an older release does not erase what a newer one has written.
     *
     * @return {@code written} if there is nothing to add
     * @throws IllegalArgumentException if unknown parts would be lost
     */
    default byte[] keepUnknown(byte[] stored, byte[] written, Type type) {
        return written;
    }
}
