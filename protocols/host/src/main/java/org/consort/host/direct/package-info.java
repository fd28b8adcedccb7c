/**
 * Sends messages and requests from one member to another, outside the log.
 *
 * <p>Read {@link org.consort.host.direct.DirectMessages} first. It keeps a {@code PeerSession} for each member of the
 * view. A session writes records to a byte stream, which a {@code ReliableLink} carries across broken links. ADR 51
 * explains the design.
 */
@NullMarked
package org.consort.host.direct;

import org.jspecify.annotations.NullMarked;
