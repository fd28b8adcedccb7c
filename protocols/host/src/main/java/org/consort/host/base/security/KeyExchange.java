package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.KeyAgreement;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/**
 * Performs the security handshake of a link. The two ends agree on a security level. Above level {@code none}, they
 * then run an ephemeral Diffie-Hellman exchange (X25519, RFC 7748), which each end authenticates with a MAC of the
 * transcript under a shared secret. The link's key is derived from the exchanged value, the secret and the transcript.
 * This is Consort's own design, and has had no outside review.
 *
 * <p>The opening and the challenge are both {@code version 1 | minimum level 1 | level 1 | nonce 32 | public key 44}.
 * The transcript includes the levels, so an attacker can't change them. An end at level {@code none} sends empty
 * tokens. Thread-safe.
 */
final class KeyExchange implements LinkAuthenticator {

    /** Receives the results of handshakes. A key is empty at level {@code none}. */
    interface Listener {
        /**
         * Called when a peer has confirmed a handshake that this node started, either for a link or for a greeting. May
         * be called on any thread.
         */
        void confirmed(MemberId peer, Protection protection, SecurityLevel peerMinimum);

        /** Called on the channel's thread when the link to the peer is up. */
        void outgoing(MemberId peer, Protection protection, byte[] key);

        /** Called on the channel's thread when the link from the peer is up. */
        void incoming(MemberId peer, Protection protection, byte[] key);
    }

    static final int KEY_BYTES = 16;
    private static final byte VERSION = 3;
    private static final int HEADER_BYTES = 3;
    private static final int NONCE_BYTES = 32;
    private static final int PUBLIC_BYTES = 44;
    private static final String CURVE = "X25519";
    private static final String DIALLED = "dialled ";
    private static final String ACCEPTED = "accepted ";
    private static final byte[] EMPTY = {};

    /** The security levels in wire order: a level is encoded as its index in this list. */
    private static final List<SecurityLevel> LEVELS =
            List.of(SecurityLevel.NONE, SecurityLevel.AUTHENTICATED, SecurityLevel.ENCRYPTED);

    private final Supplier<LinkPolicy> policies;
    private final Listener listener;

    /** @param policies supplies the policy for each new handshake */
    KeyExchange(Supplier<LinkPolicy> policies, Listener listener) {
        this.policies = policies;
        this.listener = listener;
    }

    /**
     * Loads the cryptographic algorithms in advance, because loading them in the first handshake would stall the
     * group's thread.
     *
     * @throws IllegalArgumentException if the curve is missing. Before Java 22, {@code jlink} omits it by default
     */
    static void loadAlgorithms() {
        if (Security.getProviders("KeyAgreement." + CURVE) == null) {
            throw new IllegalArgumentException("this Java runtime has no X25519, which 'security' needs: add the module"
                    + " jdk.crypto.ec with --add-modules");
        }
        byte[] key = Hkdf.derive(EMPTY, newPair().getPublic().getEncoded(), "", KEY_BYTES);
        new FrameCipher(key, SecurityLevel.ENCRYPTED).seal(new byte[FrameCipher.TAG_BYTES], 0);
    }

    private static KeyPair newPair() {
        try {
            return KeyPairGenerator.getInstance(CURVE).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + CURVE, e);
        }
    }

    private static byte[] join(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            all.put(part);
        }
        return all.array();
    }

    /** Returns the SHA-256 digest of the parts, each prefixed with its length. */
    static byte[] digest(byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (byte[] part : parts) {
                digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, part.length));
                digest.update(part);
            }
            return digest.digest();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /**
     * The ephemeral secrets of one key exchange. For forward secrecy, each is cleared as soon as it has been used,
     * because the link references the exchange for as long as it is up.
     */
    private static final class Ephemeral {
        private @Nullable KeyPair pair;
        private byte[] secret = EMPTY;

        /** Generates the key pair, and returns the opening or the challenge. */
        byte[] begin(SecuritySettings settings) {
            // The nonce does not come from the environment, whose random numbers are predictable in a simulation.
            byte[] nonce = new byte[NONCE_BYTES];
            new SecureRandom().nextBytes(nonce);
            byte[] header = {VERSION, (byte) LEVELS.indexOf(settings.minimum()), (byte) LEVELS.indexOf(settings.level())
            };
            pair = newPair();
            return join(header, nonce, pair.getPublic().getEncoded());
        }

        /** Computes the shared Diffie-Hellman secret from the public key in the peer's opening or challenge. */
        void agree(byte[] token) throws Denied {
            KeyPair own = pair;
            pair = null;
            if (own == null) {
                throw new Denied("it sent an unexpected challenge");
            }
            try {
                byte[] other = Arrays.copyOfRange(token, HEADER_BYTES + NONCE_BYTES, token.length);
                PublicKey key = KeyFactory.getInstance(CURVE).generatePublic(new X509EncodedKeySpec(other));
                KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
                agreement.init(own.getPrivate());
                agreement.doPhase(key, true);
                secret = agreement.generateSecret();
            } catch (GeneralSecurityException e) {
                throw new Denied("its key is invalid: " + e.getMessage());
            }
        }

        /** Derives the link's key from the secrets and the transcript of the handshake. */
        void derive(String group, Secret shared, byte[] transcript) {
            byte[] material = join(secret, shared.bytes());
            replace(Hkdf.derive(transcript, material, "consort link " + group, KEY_BYTES));
            Arrays.fill(material, (byte) 0);
        }

        /** Returns the link's key and forgets it, so it can be taken only once. */
        byte[] take() {
            byte[] key = secret;
            secret = EMPTY;
            return key;
        }

        private void replace(byte[] next) {
            Arrays.fill(secret, (byte) 0);
            secret = next;
        }
    }

    /** The range of security levels that a peer accepts. */
    private record Levels(SecurityLevel minimum, SecurityLevel level) {

        static final Levels NONE = new Levels(SecurityLevel.NONE, SecurityLevel.NONE);

        /** Checks the format of a non-empty opening or challenge, and reads its levels. */
        static Levels of(byte[] token) throws Denied {
            if (token.length != HEADER_BYTES + NONCE_BYTES + PUBLIC_BYTES || token[0] != VERSION) {
                throw new Denied("it uses a different handshake");
            }
            int minimum = Byte.toUnsignedInt(token[1]);
            int level = Byte.toUnsignedInt(token[2]);
            if (level == 0 || level >= LEVELS.size() || minimum > level) {
                throw new Denied("it sent invalid security levels");
            }
            return new Levels(LEVELS.get(minimum), LEVELS.get(level));
        }
    }

    @Override
    public Dialled dial() {
        return new Dialling(policies.get());
    }

    @Override
    public Accepted accept(byte[] opening) throws Denied {
        LinkPolicy policy = policies.get();
        Levels peer = opening.length == 0 ? Levels.NONE : Levels.of(opening);
        return new Accepting(policy, policy.negotiate(peer.minimum(), peer.level()), opening);
    }

    private final class Dialling implements Dialled {
        private final LinkPolicy policy;
        private final Ephemeral own = new Ephemeral();
        private final byte[] opening;

        /** The levels that the peer accepts. They stay at {@code none} if the peer responds without a challenge. */
        private Levels peerLevels = Levels.NONE;

        private byte[] proofDigest = EMPTY;
        private Protection protection = Protection.NONE;

        Dialling(LinkPolicy policy) {
            this.policy = policy;
            this.opening = policy.settings().level() == SecurityLevel.NONE ? EMPTY : own.begin(policy.settings());
        }

        @Override
        public byte[] opening() {
            return opening.clone();
        }

        @Override
        public byte[] proof(byte[] hello, byte[] challenge) throws Denied {
            peerLevels = Levels.of(challenge);
            own.agree(challenge);
            byte[] transcript = digest(opening, hello, challenge);
            byte[] proof = policy.keyring().primary().prove(policy.group(), DIALLED, transcript);
            proofDigest = digest(transcript, proof);
            return proof;
        }

        @Override
        public void checkConfirmation(MemberId who, byte[] answer, byte[] confirmation) throws Denied {
            SecurityLevel level = policy.negotiate(peerLevels.minimum(), peerLevels.level());
            if (level != SecurityLevel.NONE) {
                Secret secret = policy.keyring().primary();
                byte[] transcript = digest(proofDigest, answer);
                if (!secret.verifies(policy.group(), ACCEPTED, transcript, confirmation)) {
                    throw new Denied("it does not know the secret");
                }
                own.derive(policy.group(), secret, transcript);
                protection = new Protection(level, Optional.of(secret));
            }
            policy.requireListed(who);
            listener.confirmed(who, protection, peerLevels.minimum());
        }

        @Override
        public void established(MemberId peer) {
            listener.outgoing(peer, protection, own.take());
        }
    }

    private final class Accepting implements Accepted {
        private final LinkPolicy policy;
        private final SecurityLevel level;
        private final Ephemeral own = new Ephemeral();
        private final byte[] opening;
        private final byte[] challenge;
        private byte[] proofDigest = EMPTY;
        private Protection protection = Protection.NONE;

        Accepting(LinkPolicy policy, SecurityLevel level, byte[] opening) {
            this.policy = policy;
            this.level = level;
            this.opening = opening.clone();
            this.challenge = level == SecurityLevel.NONE ? EMPTY : own.begin(policy.settings());
        }

        @Override
        public byte[] challenge() {
            return challenge.clone();
        }

        @Override
        public void checkProof(MemberId from, byte[] hello, byte[] proof) throws Denied {
            if (level != SecurityLevel.NONE) {
                byte[] transcript = digest(opening, hello, challenge);
                protection = new Protection(level, Optional.of(policy.verify(DIALLED, transcript, proof)));
                own.agree(opening);
                proofDigest = digest(transcript, proof);
            }
            policy.requireListed(from);
        }

        @Override
        public byte[] confirmation(byte[] answer) {
            if (level == SecurityLevel.NONE) {
                return EMPTY;
            }
            Secret secret = protection.secret().orElseThrow();
            byte[] transcript = digest(proofDigest, answer);
            own.derive(policy.group(), secret, transcript);
            return secret.prove(policy.group(), ACCEPTED, transcript);
        }

        @Override
        public void established(MemberId peer) {
            listener.incoming(peer, protection, own.take());
        }
    }
}
