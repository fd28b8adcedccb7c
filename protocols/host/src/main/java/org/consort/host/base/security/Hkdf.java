package org.consort.host.base.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Derives keys with HKDF and SHA-256 (RFC 5869), for outputs of at most one block. */
final class Hkdf {

    static final int BLOCK_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";

    private Hkdf() {}

    /**
     * Derives a key by the extract and expand steps of HKDF.
     *
     * @param bytes the length of the key, at most {@link #BLOCK_BYTES}
     */
    static byte[] derive(byte[] salt, byte[] material, String info, int bytes) {
        return java.util.Arrays.copyOf(expand(mac(salt, material), info.getBytes(StandardCharsets.UTF_8)), bytes);
    }

    /** Returns the first block of HKDF's expand step. */
    static byte[] expand(byte[] key, byte[] info) {
        return mac(key, info, new byte[] {1});
    }

    /**
     * Returns the HMAC-SHA256 of the concatenated parts. An empty key is replaced with zeros, as RFC 5869 specifies for
     * a missing salt.
     */
    static byte[] mac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.length == 0 ? new byte[BLOCK_BYTES] : key, ALGORITHM));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has " + ALGORITHM, e);
        }
    }
}
