/**
 * The TCP transport, which uses Netty. All links of one group run on one event loop, which is the group's thread. All
 * groups share one listening port, and a handshake names the group.
 *
 * <p>Read {@link org.consort.tcp.TcpTransport} first, then {@link org.consort.tcp.TcpChannel}. Classes that do not
 * mention threads must be used only on the event loop of their group.
 */
@NullMarked
package org.consort.tcp;

import org.jspecify.annotations.NullMarked;
