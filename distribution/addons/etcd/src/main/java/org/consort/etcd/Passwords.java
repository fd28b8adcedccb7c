package org.consort.etcd;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.consort.etcd.proto.StoredAuth;

/** Hashes passwords with PBKDF2 (RFC 8018). This takes 0.1 to 0.3 seconds on purpose, so it has its own thread. */
final class Passwords {

    private static final String ALGORITHM = "PBKDF2WithHmacSHA512";
    private static final int ITERATIONS = 100_000;
    private static final int BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Passwords() {}

    static ByteString randomBytes() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    /** A user with this password, and no roles. */
    static StoredAuth.User userWith(String password) {
        StoredAuth.User salted = userWithoutPassword();
        return salted.toBuilder()
                .setHash(ByteString.copyFrom(hash(password, salted)))
                .build();
    }

    /** No password matches this user, but checking one takes the usual time. */
    static StoredAuth.User userWithoutPassword() {
        return StoredAuth.User.newBuilder()
                .setSalt(randomBytes())
                .setIterations(ITERATIONS)
                .build();
    }

    static boolean matches(String password, StoredAuth.User user) {
        return MessageDigest.isEqual(hash(password, user), user.getHash().toByteArray());
    }

    /** For comparisons in memory. It is too easy to crack to be stored. */
    static byte[] quickDigest(String password, StoredAuth.User user) {
        return hash(password, user.toBuilder().setIterations(1).build());
    }

    private static byte[] hash(String password, StoredAuth.User user) {
        PBEKeySpec spec = new PBEKeySpec(
                password.toCharArray(), user.getSalt().toByteArray(), user.getIterations(), BYTES * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec).getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
