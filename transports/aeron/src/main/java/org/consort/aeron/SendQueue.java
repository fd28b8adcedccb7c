package org.consort.aeron;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A FIFO queue of the bytes that are waiting to be written to a link's Aeron log. It holds the small frames of a burst,
 * and data for which the log has no room.
 */
final class SendQueue {

    private static final int DEFAULT_BYTES = 128 * 1024;

    private byte[] memory = new byte[DEFAULT_BYTES];
    private final UnsafeBuffer view = new UnsafeBuffer(memory);
    private int start;
    private int end;

    int size() {
        return end - start;
    }

    /** Appends the next bytes of the frame that is being gathered. */
    void put(FrameGatherer from, int count) {
        ensureCapacity(count);
        from.copy(view, end, count);
        end += count;
    }

    void put(int number) {
        ensureCapacity(Integer.BYTES);
        view.putInt(end, number, ByteOrder.LITTLE_ENDIAN);
        end += Integer.BYTES;
    }

    /** Removes the first {@code count} bytes from this queue, and copies them into the given buffer. */
    void append(MutableDirectBuffer to, int at, int count) {
        to.putBytes(at, view, start, count);
        start += count;
        if (start == end) {
            clear();
        }
    }

    /** Removes all bytes. */
    void clear() {
        start = 0;
        end = 0;
        if (memory.length > DEFAULT_BYTES) {
            try {
                move(DEFAULT_BYTES);
            } catch (OutOfMemoryError e) {
                // The larger array will do, and the caller is in the middle of a message, or of closing its link.
            }
        }
    }

    private void ensureCapacity(int count) {
        if (memory.length - end >= count) {
            return;
        }
        int size = size();
        if (memory.length - size >= count && size <= memory.length / 2) {
            view.putBytes(0, view, start, size);
        } else {
            move(Math.max(2 * memory.length, Integer.highestOneBit(size + count) * 2));
        }
        start = 0;
        end = size;
    }

    private void move(int bytes) {
        byte[] larger = new byte[bytes];
        System.arraycopy(memory, start, larger, 0, size());
        memory = larger;
        view.wrap(larger);
    }
}
