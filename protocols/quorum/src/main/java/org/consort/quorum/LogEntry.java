package org.consort.quorum;

import org.consort.Delivery;

/**
 * An entry of the log.
 *
 * @param term the term in which it was appended
 * @param index the index of the group's log at which it begins, even if it takes none
 */
record LogEntry(long term, long index, EntryContent content) {

    /** The index after it. */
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
