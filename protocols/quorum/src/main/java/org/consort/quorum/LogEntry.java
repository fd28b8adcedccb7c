package org.consort.quorum;

import org.consort.Delivery;

/**
 * An entry of the Raft log. Each entry has one position in the Raft log, but may occupy any number of indexes of the
 * group's log.
 *
 * @param term the term in which it was appended
 * @param index the index of the group's log at which the entry begins, even if the entry occupies no index
 */
record LogEntry(long term, long index, EntryContent content) {

    /** Returns the next index of the group's log after this entry. */
    long nextIndex() {
        if (content instanceof EntryContent.BlockEntry blockEntry) {
            return blockEntry.block().level() == Delivery.ATOMIC
                    ? index + blockEntry.block().entries()
                    : index;
        }
        return content instanceof EntryContent.ViewEntry ? index + 1 : index;
    }

    int bytes() {
        return content instanceof EntryContent.BlockEntry blockEntry
                ? blockEntry.block().length()
                : 0;
    }
}
