package org.consort.quorum;

import java.util.Arrays;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/** Maps the ordinal of each member to the sequence number of its last block in a log. */
final class SequenceNumbers {

    private static final int LIMIT = 1 << 12;

    private int[] ordinals = new int[8];
    private long[] last = new long[8];
    private int size;

    /** Returns the last sequence number of the member with this ordinal, or 0 if it has none. */
    long of(int ordinal) {
        int at = find(ordinal);
        return at < 0 ? 0 : last[at];
    }

    void set(int ordinal, long number) {
        int at = find(ordinal);
        if (at < 0) {
            at = size++;
            if (at == ordinals.length) {
                ordinals = Arrays.copyOf(ordinals, 2 * at);
                last = Arrays.copyOf(last, 2 * at);
            }
            ordinals[at] = ordinal;
        }
        last[at] = number;
    }

    /** Removes the entry of a member that has left the view. Its ordinal is never used again. */
    void forget(int ordinal) {
        int at = find(ordinal);
        if (at >= 0) {
            size--;
            ordinals[at] = ordinals[size];
            last[at] = last[size];
        }
    }

    SequenceNumbers copy() {
        SequenceNumbers copy = new SequenceNumbers();
        copy.ordinals = ordinals.clone();
        copy.last = last.clone();
        copy.size = size;
        return copy;
    }

    void write(Frame frame) {
        frame.putInt(size);
        for (int i = 0; i < size; i++) {
            frame.putInt(ordinals[i]).putLong(last[i]);
        }
    }

    static SequenceNumbers read(ByteReader in) {
        SequenceNumbers numbers = new SequenceNumbers();
        int count = in.count(LIMIT, Integer.BYTES + Long.BYTES);
        for (int i = 0; i < count; i++) {
            numbers.set(in.getOrdinal(), in.getCounter());
        }
        return numbers;
    }

    private int find(int ordinal) {
        for (int i = 0; i < size; i++) {
            if (ordinals[i] == ordinal) {
                return i;
            }
        }
        return -1;
    }
}
