package org.consort.benchmarks;

import java.util.Arrays;
import java.util.StringJoiner;

/**
 * Checks that each sender's messages are delivered exactly once and in the order sent. Also computes a hash over all
 * messages, with which members compare their delivery orders. Only one thread may write at a time; other threads see
 * the results after a later volatile write by that thread.
 */
final class OrderCheck {

    /**
     * The number of messages between two marks, at which the hash is recorded. Members compare the hashes at the marks,
     * so they need not have delivered the same number of messages.
     */
    static final int MARK_EVERY = 50_000;

    private static final int MARKS = 4096;

    private final long[] last;
    private final long[] missing;
    private final long[] marks = new long[MARKS];
    private long count;
    private long hash;
    private long misplaced;
    private long repeated;

    OrderCheck(int members) {
        last = new long[members];
        missing = new long[members];
        Arrays.fill(last, -1);
    }

    /** Records the next message, and returns the count so far. */
    long next(int sender, long sequence) {
        if (sender < 0 || sender >= last.length) {
            misplaced++;
        } else if (sequence > last[sender]) {
            long skipped = sequence - last[sender] - 1;
            misplaced += skipped > 0 ? 1 : 0;
            missing[sender] += skipped;
            last[sender] = sequence;
        } else if (missing[sender] > 0) {
            missing[sender]--;
            misplaced++;
        } else {
            repeated++;
        }
        hash = hash * 1_000_003 + sequence * 64 + sender;
        count++;
        if (count % MARK_EVERY == 0 && count / MARK_EVERY <= MARKS) {
            marks[(int) (count / MARK_EVERY) - 1] = hash;
        }
        return count;
    }

    /** Returns how many times messages were skipped or arrived out of order. */
    long misplaced() {
        return misplaced;
    }

    /** The number of duplicates. */
    long repeated() {
        return repeated;
    }

    /** The hash of all messages so far. */
    long hash() {
        return hash;
    }

    /** Returns the hash at each mark so far, with a comma after each hash. */
    String marks(long counted) {
        StringJoiner joiner = new StringJoiner(",", "", ",").setEmptyValue("");
        for (int i = 0; i < Math.min(counted / MARK_EVERY, MARKS); i++) {
            joiner.add(Long.toHexString(marks[i] & 0xffffff));
        }
        return joiner.toString();
    }
}
