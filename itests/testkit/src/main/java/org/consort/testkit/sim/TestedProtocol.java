package org.consort.testkit.sim;

import org.consort.spi.protocol.ProtocolFactory;

/**
 * The protocol that a {@link ProtocolSim} tests.
 *
 * @param protocol the protocol's factory
 * @param survival the failures that the protocol must survive
 * @param suspicionMillis the longest time for which a member can be silent before it is suspected. Each member gets a
 *     random timeout between 30 % and 100 % of this value
 */
public record TestedProtocol(ProtocolFactory protocol, SurvivalPolicy survival, long suspicionMillis) {

    /** Describes a protocol whose members are suspected after 120 to 400 ms of silence. */
    public TestedProtocol(ProtocolFactory protocol, SurvivalPolicy survival) {
        this(protocol, survival, 400);
    }

    /** Describes a protocol that must continue down to its last member, as {@link ByContact} defines. */
    public TestedProtocol(ProtocolFactory protocol) {
        this(protocol, new ByContact());
    }
}
