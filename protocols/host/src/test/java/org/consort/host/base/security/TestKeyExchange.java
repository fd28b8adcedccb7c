package org.consort.host.base.security;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.Settings;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/** Runs a key exchange between two ends step by step, and lets a simulated attacker replace any token. */
final class TestKeyExchange {

    static final MemberId A = new MemberId("a", 1);
    static final MemberId B = new MemberId("b", 1);

    private static final byte[] HELLO = {1, 2, 3};
    private static final byte[] ANSWER = {4, 5};

    /** One side of a key exchange, with the result of its last handshake. */
    static final class End implements KeyExchange.Listener {
        final KeyExchange guard;
        Optional<byte[]> key = Optional.empty();
        Protection protection = Protection.NONE;

        End(LinkPolicy policy) {
            guard = new KeyExchange(() -> policy, this);
        }

        @Override
        public void confirmed(MemberId peer, Protection agreed, SecurityLevel peerMinimum) {}

        @Override
        public void outgoing(MemberId peer, Protection agreed, byte[] made) {
            incoming(peer, agreed, made);
        }

        @Override
        public void incoming(MemberId peer, Protection agreed, byte[] made) {
            protection = agreed;
            key = Optional.of(made);
        }
    }

    /**
     * Creates a link policy.
     *
     * @param secrets a comma-separated list of secrets; each secret's text is also used as its name
     */
    static LinkPolicy policy(
            String group, SecurityLevel minimum, SecurityLevel level, String secrets, String... members) {
        return new LinkPolicy(
                group,
                new SecuritySettings(level, minimum, "", List.of(members), List.of(), false),
                new Keyring(Settings.items(secrets).stream()
                        .map(text -> new Keyring.Entry(text, new Secret(text)))
                        .toList()));
    }

    /** An attacker's modification: returns the bytes that are delivered in place of the given token. */
    public interface Change {
        byte[] of(Token token, byte[] bytes);
    }

    /** The four handshake tokens, and the two messages ({@code HELLO} and {@code ANSWER}) that accompany them. */
    enum Token {
        OPENING,
        HELLO,
        CHALLENGE,
        PROOF,
        ANSWER,
        CONFIRMATION
    }

    private TestKeyExchange() {}

    /** Runs a complete exchange, in which node a connects to node b. */
    static void between(End dialling, End accepting) throws Denied {
        between(dialling, accepting, (token, bytes) -> bytes);
    }

    /** Runs a complete exchange in which a man in the middle applies the given change to each token. */
    static void between(End dialling, End accepting, Change change) throws Denied {
        LinkAuthenticator.Dialled dialled = dialling.guard.dial();
        LinkAuthenticator.Accepted accepted = accepting.guard.accept(change.of(Token.OPENING, dialled.opening()));
        byte[] challenge = change.of(Token.CHALLENGE, accepted.challenge());
        byte[] proof = challenge.length == 0 ? new byte[0] : dialled.proof(HELLO, challenge);
        accepted.checkProof(A, change.of(Token.HELLO, HELLO), change.of(Token.PROOF, proof));
        byte[] confirmation = accepted.confirmation(ANSWER);
        dialled.checkConfirmation(B, change.of(Token.ANSWER, ANSWER), change.of(Token.CONFIRMATION, confirmation));
        dialled.established(B);
        accepted.established(A);
    }
}
