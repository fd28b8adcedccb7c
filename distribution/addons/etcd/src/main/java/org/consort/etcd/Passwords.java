package org.consort.etcd;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.consort.etcd.proto.StoredAuth;

/**
 * Hashes passwords with PBKDF2 (RFC 8018). Hashing deliberately takes 0.1 to 0.3 seconds, so it runs on a dedicated
 * thread.
 */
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

    /** Returns a user with the given password and no roles. */
    static StoredAuth.User userWith(String password) {
        StoredAuth.User salted = userWithoutPassword();
        return salted.toBuilder()
                .setHash(ByteString.copyFrom(hash(password, salted)))
                .build();
    }

    /** Returns a user that no password matches. Checking a password against this user still takes the usual time. */
    static StoredAuth.User userWithoutPassword() {
        return StoredAuth.User.newBuilder()
                .setSalt(randomBytes())
                .setIterations(ITERATIONS)
                .build();
    }

    static boolean matches(String password, StoredAuth.User user) {
        return MessageDigest.isEqual(hash(password, user), user.getHash().toByteArray());
    }

    /**
     * Returns a fast hash of the password, for comparisons in memory only. It must not be stored, because it is too
     * easy to crack.
     */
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
