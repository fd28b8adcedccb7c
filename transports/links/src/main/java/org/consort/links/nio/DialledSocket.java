package org.consort.links.nio;

import java.util.Optional;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * A connection on which another member has granted a link.
 *
 * @param response that member's handshake response
 * @param exchange the exchange that authenticated the member; empty if that is not needed
 */
public record DialledSocket(
        Connection connection, HandshakeResponse response, Optional<LinkAuthenticator.Dialled> exchange) {}
