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
import java.util.Objects;
import javax.crypto.KeyAgreement;
import org.consort.MemberId;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/**
 * The key exchange of a link: both ends authenticate themselves, and get a key that only this link has. It has fresh
 * nonces of both ends (so that nothing that was recorded can be replayed), ephemeral keys of both (X25519, RFC 7748:
 * whoever learns the secret later can't read what was recorded before), and a proof over the whole transcript. It
 * follows SIGMA (Krawczyk 2003), with the dialling side first to identify itself.
 *
 * <p>{@code opening = version 1 | nonce 32 | key 44}, {@code challenge = nonce 32 | key 44}, proofs as
 * {@link Credentials} makes them. Thread-safe.
 */
final class KeyExchange implements LinkAuthenticator {

    /** Gets the keys of the links that are established. Called on the channel's thread. */
    interface Keys {
        /** The link to this member. */
        void outgoing(MemberId peer, byte[] key);

        /** The link from this member. */
        void incoming(MemberId peer, byte[] key);
    }

    static final int KEY_BYTES = 16;
    private static final byte VERSION = 2;
    private static final int NONCE_BYTES = 32;
    private static final int PUBLIC_BYTES = 44;
    private static final String CURVE = "X25519";
    private final Credentials credentials;
    private final Keys keys;
    /**
     * Separate from the environment's random numbers: its output does not influence what a run does, and must be
     * impossible to guess.
     */
    private final SecureRandom random = new SecureRandom();

    /** Before Java 22, the curve is in a module that {@code jlink} leaves out by default. */
    static boolean isSupported() {
        return Security.getProviders("KeyAgreement." + CURVE) != null;
    }

    KeyExchange(Credentials credentials, Keys keys) {
        this.credentials = credentials;
        this.keys = keys;
    }

    private static KeyPair newPair() {
        try {
            return KeyPairGenerator.getInstance(CURVE).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + CURVE, e);
        }
    }

    private byte[] fresh(byte[] prefix, Ephemeral own) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return join(prefix, nonce, own.encoded);
    }

    private static byte[] join(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            all.put(part);
        }
        return all.array();
    }

    /** A digest of parts, each with its length before it. */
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
     * The secrets of an exchange, which nobody may learn later. The link keeps the exchange for as long as it is up, so
     * none of them stays in it.
     */
    private final class Ephemeral {
        final byte[] encoded;
        private @Nullable KeyPair pair = newPair();
        private byte[] secret = new byte[0];

        Ephemeral() {
            encoded = Objects.requireNonNull(pair).getPublic().getEncoded();
        }

        /** Takes the other's public key. */
        void agree(byte[] from, int at) throws Denied {
            KeyPair own = pair;
            pair = null;
            if (own == null) {
                throw new Denied("it sent a second key");
            }
            try {
                byte[] other = Arrays.copyOfRange(from, at, at + PUBLIC_BYTES);
                PublicKey key = KeyFactory.getInstance(CURVE).generatePublic(new X509EncodedKeySpec(other));
                KeyAgreement agreement = KeyAgreement.getInstance(CURVE);
                agreement.init(own.getPrivate());
                agreement.doPhase(key, true);
                secret = agreement.generateSecret();
            } catch (GeneralSecurityException e) {
                throw new Denied("its key is invalid: " + e.getMessage());
            }
        }

        /** Derives the link's key from the transcript. */
        void derive(byte[] transcript) {
            byte[] material = join(secret, credentials.secret());
            replace(Hkdf.derive(transcript, material, "consort link " + credentials.path(), KEY_BYTES));
            Arrays.fill(material, (byte) 0);
        }

        /** The link's key; it can be taken only once. */
        byte[] take() {
            byte[] key = secret;
            secret = new byte[0];
            return key;
        }

        private void replace(byte[] next) {
            Arrays.fill(secret, (byte) 0);
            secret = next;
        }
    }

    @Override
    public Dialled dial() {
        return new Dialling();
    }

    @Override
    public Accepted accept(byte[] opening) throws Denied {
        if (opening.length != 1 + NONCE_BYTES + PUBLIC_BYTES || opening[0] != VERSION) {
            throw new Denied("it uses a different handshake");
        }
        return new Accepting(opening);
    }

    private static final String DIALLED = "dialled ";
    private static final String ACCEPTED = "accepted ";

    private final class Dialling implements Dialled {
        private final Ephemeral own = new Ephemeral();
        private final byte[] opening = fresh(new byte[] {VERSION}, own);
        private byte[] proofDigest = new byte[0];

        @Override
        public byte[] opening() {
            return opening.clone();
        }

        @Override
        public byte[] proof(byte[] hello, byte[] challenge) throws Denied {
            if (challenge.length != NONCE_BYTES + PUBLIC_BYTES) {
                throw new Denied("it sent a challenge of " + challenge.length + " bytes");
            }
            if (proofDigest.length > 0) {
                throw new Denied("it sent a second challenge");
            }
            own.agree(challenge, NONCE_BYTES);
            byte[] transcript = digest(opening, hello, challenge);
            byte[] proof = credentials.prove(DIALLED, transcript);
            proofDigest = digest(transcript, proof);
            return proof;
        }

        @Override
        public void checkConfirmation(MemberId who, byte[] answer, byte[] confirmation) throws Denied {
            if (proofDigest.length == 0) {
                throw new Denied("it answered without being challenged");
            }
            byte[] transcript = digest(proofDigest, answer);
            credentials.check(who.name(), ACCEPTED, transcript, confirmation);
            own.derive(transcript);
        }

        @Override
        public void established(MemberId peer) {
            keys.outgoing(peer, own.take());
        }
    }

    private final class Accepting implements Accepted {
        private final Ephemeral own = new Ephemeral();
        private final byte[] opening;
        private final byte[] challenge = fresh(new byte[0], own);
        private byte[] proofDigest = new byte[0];

        Accepting(byte[] opening) {
            this.opening = opening.clone();
        }

        @Override
        public byte[] challenge() {
            return challenge.clone();
        }

        @Override
        public void checkProof(MemberId from, byte[] hello, byte[] proof) throws Denied {
            byte[] transcript = digest(opening, hello, challenge);
            credentials.check(from.name(), DIALLED, transcript, proof);
            own.agree(opening, 1 + NONCE_BYTES);
            proofDigest = digest(transcript, proof);
        }

        @Override
        public byte[] confirmation(byte[] answer) {
            byte[] transcript = digest(proofDigest, answer);
            own.derive(transcript);
            return credentials.prove(ACCEPTED, transcript);
        }

        @Override
        public void established(MemberId peer) {
            keys.incoming(peer, own.take());
        }
    }
}
