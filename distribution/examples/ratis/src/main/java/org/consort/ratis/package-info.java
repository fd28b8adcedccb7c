/**
 * Unmodified Apache Ratis as a protocol. Ratis elects the leader, and replicates and commits entries. This adapter adds
 * views, and keeps each member's blocks in order.
 *
 * <p>Read {@link org.consort.ratis.RatisProtocol} first, and {@code docs/guide/existing-engines.md} for the design.
 * Only {@link org.consort.ratis.RatisServer}, {@link org.consort.ratis.FrameRpc}, {@link org.consort.ratis.CommitQueue}
 * and {@link org.consort.ratis.Outbox} are shared with Ratis's threads. Everything else runs on the group's thread.
 */
@NullMarked
package org.consort.ratis;

import org.jspecify.annotations.NullMarked;
