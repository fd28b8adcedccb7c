package org.consort.links;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * The dialling side of the authentication of a link. It does nothing if the channel has no {@link LinkAuthenticator}. A token
 * follows the fields of a handshake request or response and takes the rest of the message.
 */
public final class DialerProof {

    private final Optional<LinkAuthenticator.Dialled> exchange;
    private byte[] hello = new byte[0];

    /** Starts the exchange, if there is a guard. */
    public DialerProof(Optional<LinkAuthenticator> guard) {
        this.exchange = guard.map(LinkAuthenticator::dial);
    }

    /** The token that follows the fields of the handshake request; empty without a guard. */
    public byte[] opening() {
        return exchange.map(LinkAuthenticator.Dialled::opening).orElse(new byte[0]);
    }

    /** Records the body of the request as it was sent, with the opening token. {@link #prove} needs it. */
    public void said(byte[] body) {
        hello = body.clone();
    }

    /**
     * Answers a challenge.
     *
     * @throws Denied if the challenge is invalid, or this channel has no guard
     */
    public byte[] prove(byte[] challenge) throws Denied {
        return required().proof(hello, challenge);
    }

    private LinkAuthenticator.Dialled required() throws Denied {
        return exchange.orElseThrow(() -> new Denied("it protects the group, and this node does not"));
    }

    /**
     * Checks a response. One that names no member proves nothing either way, and is not checked.
     *
     * @throws Denied if the response is not from the member that it names
     */
    public void check(Optional<MemberId> who, byte[] answer, byte[] confirmation) throws Denied {
        if (exchange.isPresent() && who.isPresent()) {
            exchange.get().confirmed(who.get(), answer, confirmation);
        }
    }

    /** The exchange, which must be notified when the link is up; empty without a guard. */
    public Optional<LinkAuthenticator.Dialled> exchange() {
        return exchange;
    }
}
