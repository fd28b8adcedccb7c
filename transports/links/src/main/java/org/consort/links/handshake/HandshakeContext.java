package org.consort.links.handshake;

import org.consort.links.ChannelRegistry;
import org.consort.links.GroupChannel;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.TransportCounters;

/**
 * What handshakes need from their transport. Thread-safe.
 *
 * @param <C> the transport's channels
 */
public interface HandshakeContext<C extends GroupChannel> {

    /** The transport's magics and wire version. */
    HandshakeFraming framing();

    /** The timeout of a handshake. */
    int handshakeMillis();

    /** The open channels. */
    ChannelRegistry<C> channels();

    /** Resolves the host names of addresses. */
    Resolver resolver();

    /** Counts handshakes that fail. */
    TransportCounters counters();

    /** Logs protocol violations of unknown clients. */
    RateLimitedLog clientWarnings();
}
