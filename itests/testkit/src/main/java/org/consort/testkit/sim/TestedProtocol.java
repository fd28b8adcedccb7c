package org.consort.testkit.sim;

import org.consort.spi.protocol.ProtocolFactory;

/**
 * The protocol that a {@link ProtocolSim} tests.
 *
 * @param protocol the protocol's factory
 * @param survival the failures that it must survive
 */
public record TestedProtocol(ProtocolFactory protocol, SurvivalPolicy survival) {

    /** A protocol that continues down to the last member, see {@link ByContact}. */
    public TestedProtocol(ProtocolFactory protocol) {
        this(protocol, new ByContact());
    }
}
