package org.consort;

/**
 * The position of an operation in the log. Within one {@linkplain View#timeline timeline} of a group, a later operation
 * has a greater receipt. A group that is bootstrapped again starts a new log, so store a receipt together with its
 * timeline. The database's revisions and fencing tokens can be compared without a timeline.
 *
 * @param epoch the epoch that ordered the operation
 * @param index index of its entry
 */
public record Receipt(long epoch, long index) implements Comparable<Receipt> {

    /**
     * The position before the first entry. It is also the receipt of an {@link Outcome} that has no position in the
     * log.
     */
    public static final Receipt NONE = new Receipt(0, 0);

    @Override
    public int compareTo(Receipt other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return epoch + ":" + index;
    }
}
