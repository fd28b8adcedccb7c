package org.consort.quorum;

import org.consort.View;
import org.consort.spi.protocol.Block;

/** The content of a log entry. */
sealed interface EntryContent {

    /**
     * The no-op entry with which a leader begins its term (§6.4). Once it is committed, all entries of earlier terms
     * are committed too.
     */
    record NoOp() implements EntryContent {
        static final NoOp AT_ALL = new NoOp();
    }

    /** A block, with the sequence number that its origin assigned to it. The log retains the block's slab. */
    record BlockEntry(long number, Block block) implements EntryContent {}

    /** A view: the members of the group. */
    record ViewEntry(View view) implements EntryContent {}

    /** A configuration of voters. It takes effect as soon as it is in the log (§4.1). */
    record ConfigurationEntry(VoterConfiguration config) implements EntryContent {}
}
