/**
 * Tracks the nodes that a member is connected to, sends frames to them, and detects their failures.
 *
 * <p>Read {@link org.consort.host.kernel.peers.Peers} first. {@link org.consort.host.kernel.peers.FailureDetector}
 * decides which members are suspected.
 */
@NullMarked
package org.consort.host.kernel.peers;

import org.jspecify.annotations.NullMarked;
