package org.consort.spi;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/**
 * A reference-counted piece of memory, which several holders share without copying. It is freed when the last holder
 * releases it.
 *
 * <p>A slab that is passed to a callback is borrowed for the call. To keep some of its bytes, {@link #retain} it,
 * remember offset and length, and {@link #release} it once. A new slab has one reference, which belongs to its creator.
 * The count is not synchronized: a slab must only be used by one thread at a time, the group's thread.
 *
 * <p>Multi-byte numbers in Consort's frames are little-endian, and so is {@link #bytes}.
 */
public final class Slab {

    private final ByteBuffer bytes;
    private final Consumer<ByteBuffer> free;
    private int holders = 1;

    private Slab(ByteBuffer bytes, Consumer<ByteBuffer> free) {
        this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
        this.free = free;
    }

    /**
     * Wraps memory from 0 to its capacity.
     *
     * @param bytes read and written by absolute position only
     * @param free called with the memory when the last holder releases it
     */
    public static Slab of(ByteBuffer bytes, Consumer<ByteBuffer> free) {
        return new Slab(bytes, free);
    }

    /**
     * Returns a slab that wraps the buffer. The memory is freed by the garbage collector, not when the slab is
     * released.
     */
    public static Slab of(ByteBuffer bytes) {
        return new Slab(bytes, ignored -> {});
    }

    /** A slab of heap memory with a copy of the remaining bytes. */
    public static Slab copyOf(ByteBuffer source) {
        ByteBuffer copy = ByteBuffer.allocate(source.remaining());
        copy.put(0, source, source.position(), source.remaining());
        return of(copy);
    }

    /**
     * The memory. It is shared: use absolute positions or {@link #slice}, and never change position, limit or byte
     * order.
     *
     * @throws IllegalStateException if it was freed
     */
    public ByteBuffer bytes() {
        if (holders <= 0) {
            throw new IllegalStateException("slab used after its last holder released it");
        }
        return bytes;
    }

    /** A view of a range with its own position and limit; valid only while the slab is held. */
    public ByteBuffer slice(int offset, int length) {
        return bytes().slice(offset, length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Increments the reference count. */
    public Slab retain() {
        bytes();
        holders++;
        return this;
    }

    /**
     * Decrements the reference count, and frees the memory when the count reaches zero.
     *
     * @throws IllegalStateException if the slab has already been freed
     */
    public void release() {
        bytes();
        if (--holders == 0) {
            free.accept(bytes);
        }
    }

    /** Returns the reference count, for tests. */
    public int holders() {
        return holders;
    }
}
