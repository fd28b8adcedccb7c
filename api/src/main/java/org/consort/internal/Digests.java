package org.consort.internal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Creates the message digests that every Java platform has. */
public final class Digests {
    private Digests() {}

    /** Returns a new SHA-256 digest. */
    public static MessageDigest sha256() {
        return of("SHA-256");
    }

    /** Returns a new digest. Throws {@link IllegalArgumentException} if the platform does not have the algorithm. */
    public static MessageDigest of(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("this JVM has no " + algorithm, e);
        }
    }
}
