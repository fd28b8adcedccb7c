package org.consort.testkit.sim;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The handshake of an authenticated link. It completes instantly, because the link's own delays already account for its
 * time on the wire.
 */
record SimHandshake(LinkAuthenticator.Dialled dialled, LinkAuthenticator.Accepted accepted) {

    /**
     * Authenticates both ends, as a transport does.
     *
     * @return the completed handshake, or empty if neither end has an authenticator
     * @throws LinkAuthenticator.Denied if authentication fails
     */
    static Optional<SimHandshake> of(SimEndpoint from, SimEndpoint to) throws LinkAuthenticator.Denied {
        if (from.guard().isEmpty() && to.guard().isEmpty()) {
            return Optional.empty();
        }
        if (from.guard().isEmpty() || to.guard().isEmpty()) {
            throw new LinkAuthenticator.Denied("only one end is protected");
        }
        byte[] hello = (from.id() + " " + to.id()).getBytes(StandardCharsets.UTF_8);
        byte[] answer = to.id().toString().getBytes(StandardCharsets.UTF_8);
        LinkAuthenticator.Dialled dialled = from.guard().get().dial();
        LinkAuthenticator.Accepted accepted = to.guard().get().accept(dialled.opening());
        byte[] challenge = accepted.challenge();
        accepted.checkProof(from.id(), hello, challenge.length == 0 ? new byte[0] : dialled.proof(hello, challenge));
        dialled.checkConfirmation(to.id(), answer, accepted.confirmation(answer));
        return Optional.of(new SimHandshake(dialled, accepted));
    }
}
