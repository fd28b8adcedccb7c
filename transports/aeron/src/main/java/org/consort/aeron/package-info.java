/**
 * The Aeron transport, which sends frames over UDP. All links of one group run on one event loop, which is the group's
 * thread. The event loop runs the media driver itself, polls what was received and sends what the group produces, so
 * that a frame is never handed to another thread. Beside the data stream of each link there is a TCP connection, the
 * control connection. It carries the handshake, breaks when the other process dies, and wakes an event loop that
 * sleeps.
 *
 * <p>Read {@link org.consort.aeron.AeronTransport} first, then {@link org.consort.aeron.AeronLinkEventLoop} and
 * {@link org.consort.aeron.AeronChannel}. Classes that do not mention threads must be used only on the event loop of
 * their group.
 */
@NullMarked
package org.consort.aeron;

import org.jspecify.annotations.NullMarked;
