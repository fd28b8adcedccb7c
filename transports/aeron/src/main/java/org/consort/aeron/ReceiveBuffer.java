package org.consort.aeron;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.consort.spi.Slab;
import org.jspecify.annotations.Nullable;

/**
 * The receive buffer of one inbound link. Data is copied to here from Aeron's log, which Aeron soon reuses. Frames are
 * delivered as ranges of the buffer. Only a frame that does not fit at the end of the buffer is moved, to the start of
 * the next one.
 *
 * <p>While nobody else holds the buffer's slab, the buffer is reused from its start. If somebody does, copying
 * continues behind the held data, and a new buffer follows when this one is full.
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

    /** The little-endian number at {@link #start}. */
    int number() {
        return slab().bytes().getInt(start);
    }

    void consume(int bytes) {
        start += bytes;
    }

    /** Announces the total length of the message that begins here. The length was checked; 0 if it is not known yet. */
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
        // A very large frame gets its memory as it arrives, because the announced length can't be trusted.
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

    /** Switches to another buffer if somebody else holds this one. */
    void releaseSlabs() {
        Slab current = slab;
        if (current != null && current.holders() > 1) {
            roll(current, Math.max(buffers.defaultBytes(), available()));
        }
    }

    /** Releases the buffer. Slabs that others hold stay valid. */
    void close() {
        if (slab != null) {
            slab.release();
            slab = null;
        }
        start = 0;
        end = 0;
    }
}
