/**
 * The quorum protocol, which implements Raft as one deterministic state machine. A block is committed when a majority
 * of the voters holds it.
 *
 * <p>Read {@link org.consort.quorum.QuorumProtocol} first, and {@code docs/internals/quorum.md} for the design.
 * Everything runs on the group's thread.
 *
 * <p>Source: Ongaro, "Consensus: Bridging Theory and Practice" (2014). Section numbers (§) in the comments refer to
 * that dissertation.
 */
@NullMarked
package org.consort.quorum;

import org.jspecify.annotations.NullMarked;
