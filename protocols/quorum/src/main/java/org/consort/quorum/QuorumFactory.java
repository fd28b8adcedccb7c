package org.consort.quorum;

import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.osgi.service.component.annotations.Component;

/** Creates instances of the quorum protocol: protocol type {@code quorum}. */
@Component(service = ProtocolFactory.class, property = "consort.protocol=" + QuorumFactory.TYPE)
public final class QuorumFactory implements ProtocolFactory {

    private static final String WIRE = "1.0";

    /** The type name that identifies this protocol. */
    public static final String TYPE = "quorum";

    /** Called by the container or the service loader. */
    public QuorumFactory() {}

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public WireVersion wire() {
        return WireVersion.parse(WIRE);
    }

    @Override
    public void validate(Settings settings, View view) {
        QuorumSettings.of(settings);
        if (view.policy() == View.Policy.LAST_SURVIVOR) {
            throw new IllegalArgumentException(
                    "protocol quorum does not support policy last-survivor, which lets a minority of the group continue;"
                            + " set policy to majority or static, or protocol to ring");
        }
        if (view.size() > VoterConfiguration.VOTER_LIMIT) {
            throw new IllegalArgumentException(
                    "protocol quorum has at most " + VoterConfiguration.VOTER_LIMIT + " members");
        }
    }

    @Override
    public boolean isDurable(Settings settings) {
        return QuorumSettings.of(settings).isDurable();
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext host) {
        return new QuorumProtocol(QuorumSettings.of(settings), self, host);
    }
}
