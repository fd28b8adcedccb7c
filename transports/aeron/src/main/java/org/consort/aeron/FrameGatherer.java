package org.consort.aeron;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import org.consort.spi.Frame;

/**
 * Copies a frame with its length prefix into Aeron buffers, piece by piece, from the frame's fields and slabs. An
 * instance can be reused for many frames.
 */
final class FrameGatherer {

    private static final Frame NOTHING = new Frame();

    private final ByteBuffer prefix =
            ByteBuffer.allocate(WireFormat.LENGTH_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private Frame frame = NOTHING;
    /**
     * The index of the part that is being copied: -1 is the length prefix, even numbers are fields, and odd numbers are
     * slab ranges.
     */
    private int part;

    private int done;
    private int left;

    /** Starts with a frame, which is borrowed until {@link #end}. */
    void begin(Frame next) {
        frame = next;
        prefix.putInt(0, next.length());
        part = -1;
        done = 0;
        left = WireFormat.LENGTH_BYTES + next.length();
    }

    void end() {
        frame = NOTHING;
    }

    /** The number of bytes that have not been copied yet. */
    int left() {
        return left;
    }

    /** Copies the next {@code count} bytes, which must not exceed {@link #left}. */
    void copy(MutableDirectBuffer to, int at, int count) {
        int missing = count;
        while (missing > 0) {
            int length = partLength();
            int piece = Math.min(missing, length - done);
            if (piece > 0) {
                put(to, at + count - missing, piece);
                done += piece;
                missing -= piece;
            }
            if (done == length) {
                part++;
                done = 0;
            }
        }
        left -= count;
    }

    private int partLength() {
        if (part < 0) {
            return WireFormat.LENGTH_BYTES;
        }
        return (part & 1) == 1 ? frame.rangeLength(part >> 1) : fieldsEnd(part >> 1) - fieldsStart(part >> 1);
    }

    private int fieldsStart(int index) {
        return index == 0 ? 0 : frame.fieldEnd(index - 1);
    }

    private int fieldsEnd(int index) {
        return index < frame.ranges() ? frame.fieldEnd(index) : frame.fieldPosition();
    }

    private void put(MutableDirectBuffer to, int at, int count) {
        if (part < 0) {
            to.putBytes(at, prefix, done, count);
        } else if ((part & 1) == 1) {
            int range = part >> 1;
            to.putBytes(at, frame.slab(range).bytes(), frame.offset(range) + done, count);
        } else {
            to.putBytes(at, frame.fields(), fieldsStart(part >> 1) + done, count);
        }
    }
}
