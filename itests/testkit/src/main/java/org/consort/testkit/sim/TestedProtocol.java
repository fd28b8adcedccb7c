package org.consort.testkit.sim;

import org.consort.spi.protocol.ProtocolFactory;

/**
 * The protocol that a {@link ProtocolSim} tests.
 *
 * @param protocol the protocol's factory
 * @param survival the failures that it must survive
 * @param suspicionMillis about how long a member is silent before it is suspected. Each member's timeout is between 30
 *     % of this and all of it
 */
public record TestedProtocol(ProtocolFactory protocol, SurvivalPolicy survival, long suspicionMillis) {

    /** A protocol whose members are suspected after 120 to 400 ms. */
    public TestedProtocol(ProtocolFactory protocol, SurvivalPolicy survival) {
        this(protocol, survival, 400);
    }

    /** A protocol that continues down to the last member, see {@link ByContact}. */
    public TestedProtocol(ProtocolFactory protocol) {
        this(protocol, new ByContact());
    }
}
