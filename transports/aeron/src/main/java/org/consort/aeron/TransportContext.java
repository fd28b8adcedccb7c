package org.consort.aeron;

import org.consort.links.ChannelRegistry;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeFraming;

/** The context that all parts of one transport share. */
record TransportContext(
        AeronSettings settings,
        EmbeddedDriver driver,
        ReceiveBuffers buffers,
        AeronCounters counters,
        ChannelRegistry<AeronChannel> channels,
        Resolver resolver,
        RateLimitedLog clientWarnings)
        implements HandshakeContext<AeronChannel> {

    @Override
    public HandshakeFraming framing() {
        return WireFormat.HANDSHAKE;
    }

    @Override
    public int handshakeMillis() {
        return settings.links().handshakeMillis();
    }

    /** The timeout for each step of opening a link, and for the handshake of an accepted connection. */
    long handshakeNanos() {
        return settings.links().handshakeMillis() * 1_000_000L;
    }
}
