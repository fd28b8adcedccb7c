/**
 * Connects a member to its transports. The member keeps running when it moves to the thread of another transport, or
 * when a transport's bundle is updated.
 *
 * <p>Read {@link org.consort.host.base.network.NetworkPath} first, then
 * {@link org.consort.host.base.network.MemberExecutor}.
 */
@NullMarked
package org.consort.host.base.network;

import org.jspecify.annotations.NullMarked;
