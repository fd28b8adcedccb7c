package org.consort.ring;

/**
 * The total order of the blocks in one view. It maps each block number to an origin, which means that the origin's next
 * block has that number. Block numbers begin with 1 in each view. A number is discarded once all members hold its block
 * and this member has delivered it.
 */
final class BlockOrder {

    private byte[] origins = new byte[256];
    private long forgotten;
    private long known;

    /** Returns the highest block number that was discarded from this order. */
    long forgotten() {
        return forgotten;
    }

    /** Returns the highest block number for which the submitting member (the origin) is known. */
    long known() {
        return known;
    }

    /** Assigns the next number to the next block of this origin. */
    void append(int origin) {
        if (known - forgotten == origins.length) {
            grow();
        }
        known++;
        origins[slot(known)] = (byte) origin;
    }

    /** Returns the rank of the member that submitted the block with this number. */
    int originOf(long number) {
        if (number <= forgotten || number > known) {
            throw new IllegalStateException("number " + number + " is not known: have " + forgotten + " to " + known);
        }
        return origins[slot(number)] & 0xff;
    }

    /** Discards the oldest block number. */
    void forgetNext() {
        originOf(forgotten + 1);
        forgotten++;
    }

    /** Discards all block numbers after the given number. */
    void truncateTo(long number) {
        known = Math.min(known, number);
    }

    private int slot(long number) {
        return (int) number & (origins.length - 1);
    }

    private void grow() {
        byte[] larger = new byte[origins.length * 2];
        for (long number = forgotten + 1; number <= known; number++) {
            larger[(int) number & (larger.length - 1)] = origins[slot(number)];
        }
        origins = larger;
    }
}
