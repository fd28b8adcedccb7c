package org.consort.links.nio;

import java.util.Optional;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * A connection on which another member has granted a link.
 *
 * @param response what that member has answered
 * @param exchange the exchange that authenticated it; empty if that is not needed
 */
public record DialledSocket(
        Connection connection, HandshakeResponse response, Optional<LinkAuthenticator.Dialled> exchange) {}
