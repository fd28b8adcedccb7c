package org.consort.tcp;

import io.netty.buffer.ByteBufAllocator;
import java.util.Optional;
import org.consort.links.ChannelRegistry;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.TransportCounters;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeFraming;

/**
 * The context that all parts of one transport share.
 *
 * @param memory the transport's own pool of direct memory
 * @param tls empty if connections do not use TLS
 */
record TransportContext(
        TcpSettings settings,
        ByteBufAllocator memory,
        TransportCounters counters,
        ChannelRegistry<TcpChannel> channels,
        Resolver resolver,
        RateLimitedLog clientWarnings,
        Optional<Tls> tls)
        implements HandshakeContext<TcpChannel> {

    @Override
    public HandshakeFraming framing() {
        return WireFormat.HANDSHAKE;
    }

    @Override
    public int handshakeMillis() {
        return settings.links().handshakeMillis();
    }
}
