/**
 * Connects a member to its transports. The member keeps running when it moves to the thread of another transport, or
 * when a transport's bundle is updated.
 *
 * <p>Read {@link org.consort.host.network.NetworkPath} first, then {@link org.consort.host.network.MemberExecutor}.
 */
@NullMarked
package org.consort.host.network;

import org.jspecify.annotations.NullMarked;
