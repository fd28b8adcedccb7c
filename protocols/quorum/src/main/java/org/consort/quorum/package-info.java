/**
 * Quorum: Raft as one deterministic state machine, in which a block is committed when a majority of the voters holds
 * it.
 *
 * <p>Read {@link org.consort.quorum.QuorumProtocol} first, and {@code docs/internals/quorum.md} for the design.
 * Everything runs on the group's thread.
 *
 * <p>Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014); § in comments are its sections.
 */
@NullMarked
package org.consort.quorum;

import org.jspecify.annotations.NullMarked;
