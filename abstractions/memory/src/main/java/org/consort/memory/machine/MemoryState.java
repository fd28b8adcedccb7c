package org.consort.memory.machine;

/** The replicated state, equal at all members that have applied the same entries. */
final class MemoryState {
    private final Regions regions = new Regions();
    private final Barriers barriers = new Barriers();
    private volatile long epoch;
    private volatile long index;

    Regions regions() {
        return regions;
    }

    /** Returns the barriers. Only the group's thread may access them. */
    Barriers barriers() {
        return barriers;
    }

    /** Returns the index of the last entry that was applied. May be called on any thread. */
    long index() {
        return index;
    }

    /** Returns the epoch of the last entry that was applied. */
    long epoch() {
        return epoch;
    }

    void at(long newEpoch, long newIndex) {
        if (epoch != newEpoch) {
            epoch = newEpoch;
        }
        index = newIndex;
    }
}
