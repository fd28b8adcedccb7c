package org.consort.aeron;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/**
 * The receive buffer of one inbound link. Data is copied here from Aeron's log, because Aeron soon reuses the log's
 * memory. Frames are delivered as ranges of this buffer. Only a frame that does not fit at the end of the buffer is
 * moved, to the start of the next buffer.
 *
 * <p>As long as no other holder retains the buffer's slab, the buffer is reused from its start. Otherwise new data is
 * appended after the retained data, and a new buffer is acquired when this buffer is full.
 */
final class ReceiveBuffer {

    private final ReceiveBuffers buffers;
    private @Nullable Slab slab;
    private int start;
    private int end;
    private int frameBytes;

    ReceiveBuffer(ReceiveBuffers buffers) {
        this.buffers = buffers;
    }

    /** The slab that holds the received data. */
    Slab slab() {
        return Objects.requireNonNull(slab, "nothing was received");
    }

    /** The offset of the first byte that was not consumed. */
    int start() {
        return start;
    }

    /** The number of bytes that were received and not consumed. */
    int available() {
        return end - start;
    }

    /** Returns the little-endian 4-byte integer at {@link #start}. */
    int number() {
        return slab().bytes().getInt(start);
    }

    void consume(int bytes) {
        start += bytes;
    }

    /**
     * Sets the total length of the frame that begins at the first unconsumed byte. The caller must have checked the
     * length, and passes 0 if it is not known yet.
     */
    void expect(int bytes) {
        frameBytes = bytes;
    }

    /** Appends a copy of these bytes. */
    void append(DirectBuffer from, int offset, int length) {
        ByteBuffer bytes = ensureCapacity(length).bytes();
        from.getBytes(offset, bytes, end, length);
        end += length;
    }

    private Slab ensureCapacity(int length) {
        Slab current = slab;
        int partial = available();
        if (current == null) {
            return roll(null, Math.max(buffers.defaultBytes(), length));
        }
        int capacity = current.bytes().capacity();
        if (partial == 0 && current.holders() == 1 && capacity == buffers.defaultBytes()) {
            start = 0;
            end = 0;
        }
        // Grow the buffer for a very large frame only as its data arrives, because the announced length can't be
        // trusted.
        int growth = Math.max(4 * buffers.defaultBytes(), 2 * (partial + length));
        int whole = Math.max(partial + length, Math.min(frameBytes, growth));
        if (capacity - start >= whole && capacity - end >= length) {
            return current;
        }
        return roll(current, Math.max(buffers.defaultBytes(), whole));
    }

    private Slab roll(@Nullable Slab current, int capacity) {
        int partial = available();
        Slab next = buffers.acquire(capacity);
        if (current != null) {
            next.bytes().put(0, current.bytes(), start, partial);
            current.release();
        }
        slab = next;
        start = 0;
        end = partial;
        return next;
    }

    /** Switches to a new buffer if another holder has retained the current buffer's slab. */
    void releaseSlabs() {
        Slab current = slab;
        if (current != null && current.holders() > 1) {
            roll(current, Math.max(buffers.defaultBytes(), available()));
        }
    }

    /** Releases this object's reference to the buffer. The slab stays valid for other holders. */
    void close() {
        if (slab != null) {
            slab.release();
            slab = null;
        }
        start = 0;
        end = 0;
    }
}
