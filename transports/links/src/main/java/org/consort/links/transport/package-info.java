/**
 * The base classes of a transport and of its channels. They combine the rules for links in {@link org.consort.links}
 * with the {@linkplain org.consort.links.handshake handshake}.
 *
 * <p>Read {@link org.consort.links.transport.LinkTransport} first. Classes that do not mention threads must be used
 * only on the event loop of their group.
 */
@NullMarked
@Provisional
package org.consort.links.transport;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
