package org.consort.quorum;

import org.consort.View;

/**
 * The position after which a member's log begins, with a summary of the discarded entries up to that position. It
 * corresponds to the metadata of a Raft snapshot.
 *
 * @param position the last position that is not kept; it is committed
 * @param term the term of that position
 * @param nextIndex the next index of the group's log after that position
 * @param view the last view up to that position
 * @param config the last voter configuration up to that position
 */
record LogBase(long position, long term, long nextIndex, View view, VoterConfiguration config) {

    /** True until a joiner has learned where its log begins. */
    boolean isUnknown() {
        return position < 0;
    }
}
