package org.consort.ring;

import java.util.BitSet;

/**
 * The ranks of the members of a view that are proven dead.
 *
 * @param all the ranks of all dead members
 * @param inContact the ranks of the dead members that are known to have taken part in no decision that left out the
 *     local member
 */
record DeadRanks(BitSet all, BitSet inContact) {}
