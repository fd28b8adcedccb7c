package org.consort.ring;

import java.util.ArrayList;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/**
 * A run of consecutive block numbers that are all assigned to blocks of the same origin. The total order is sent as a
 * list of such ranges.
 *
 * @param origin rank of the origin
 * @param count how many blocks, at least 1
 */
record NumberRange(int origin, int count) {

    /** Maximum number of ranges in a frame. */
    static final int LIMIT = 1 << 16;

    /** The ranges that make up the numbers from {@code first} to {@code last}, both included. */
    static List<NumberRange> of(BlockOrder numbers, long first, long last) {
        List<NumberRange> ranges = new ArrayList<>();
        for (long number = first; number <= last; ) {
            int origin = numbers.originOf(number);
            int count = lengthFrom(numbers, number, last);
            ranges.add(new NumberRange(origin, count));
            number += count;
        }
        return ranges;
    }

    /** Returns the count of consecutive block numbers, starting at {@code first}, that belong to the same origin. */
    static int lengthFrom(BlockOrder numbers, long first, long last) {
        int origin = numbers.originOf(first);
        long number = first + 1;
        while (number <= last && numbers.originOf(number) == origin) {
            number++;
        }
        return (int) (number - first);
    }

    static void write(Frame frame, List<NumberRange> ranges) {
        frame.putInt(ranges.size());
        for (NumberRange range : ranges) {
            frame.putByte(range.origin).putInt(range.count);
        }
    }

    static List<NumberRange> read(ByteReader in, int members) {
        int count = in.count(LIMIT, 5);
        List<NumberRange> ranges = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ranges.add(readOne(in, members));
        }
        return ranges;
    }

    static NumberRange readOne(ByteReader in, int members) {
        int origin = RankVector.rank(in, members);
        int blocks = in.getInt();
        in.check(blocks > 0, "a range without blocks");
        return new NumberRange(origin, blocks);
    }
}
