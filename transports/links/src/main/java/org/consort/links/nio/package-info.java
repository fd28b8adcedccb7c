/**
 * An event loop, a listener and the handshakes for a transport that connects with the JDK's socket channels. Such a
 * transport only adds its addresses and its links. Aeron's control connections use this package, and so does the
 * template in {@code docs/templates/transport}.
 *
 * <p>Read {@link org.consort.links.nio.SocketTransport} first. Classes that do not mention threads must be used only on
 * the event loop of their group.
 */
@NullMarked
@Provisional
package org.consort.links.nio;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
