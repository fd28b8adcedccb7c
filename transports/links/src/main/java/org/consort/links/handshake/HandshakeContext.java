package org.consort.links.handshake;

import org.consort.links.ChannelRegistry;
import org.consort.links.GroupChannel;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.TransportCounters;

/**
 * The settings and services that a transport provides to its handshakes. Thread-safe.
 *
 * @param <C> the transport's channels
 */
public interface HandshakeContext<C extends GroupChannel> {

    /** Returns the handshake framing, which has the transport's magic numbers and wire version. */
    HandshakeFraming framing();

    /** The timeout of a handshake. */
    int handshakeMillis();

    /** The open channels. */
    ChannelRegistry<C> channels();

    /** Resolves the host names of addresses. */
    Resolver resolver();

    /** Returns the counters in which failed handshakes are counted. */
    TransportCounters counters();

    /** Returns the rate-limited log for protocol violations of unknown clients. */
    RateLimitedLog clientWarnings();
}
