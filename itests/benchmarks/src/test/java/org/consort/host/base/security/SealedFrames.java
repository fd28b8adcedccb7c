package org.consort.host.base.security;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.consort.SecurityLevel;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Benchmarks sealing and opening one frame, and the JVM's cipher alone for comparison. */
@State(Scope.Thread)
public class SealedFrames {

    /** The size of each frame. */
    @Param({"1024", "65536"})
    private int bytes;

    private final byte[] key = new byte[KeyExchange.KEY_BYTES];
    private final byte[] nonce = new byte[12];
    private byte[] frame;
    private FrameCipher[] encrypted;
    private FrameCipher[] authenticated;
    private Cipher cipher;

    private FrameCipher[] ends(SecurityLevel level) {
        return new FrameCipher[] {new FrameCipher(key, level), new FrameCipher(key, level)};
    }

    /** Creates the ciphers for both ends of a link at each security level. */
    @Setup
    public void link() throws GeneralSecurityException {
        frame = new byte[bytes + FrameCipher.TAG_BYTES];
        encrypted = ends(SecurityLevel.ENCRYPTED);
        authenticated = ends(SecurityLevel.AUTHENTICATED);
        cipher = Cipher.getInstance("AES/GCM/NoPadding");
    }

    private void pass(FrameCipher[] link) {
        link[0].seal(frame, bytes);
        if (!link[1].open(frame, frame.length)) {
            throw new IllegalStateException("a frame did not open");
        }
    }

    /** Seals and opens a frame at the security level {@code encrypted}. */
    @Benchmark
    public void encrypted() {
        pass(encrypted);
    }

    /** Seals and opens a frame at the security level {@code authenticated}. */
    @Benchmark
    public void authenticated() {
        pass(authenticated);
    }

    /** Measures AES-GCM encryption and decryption alone, without any of Consort's code, as a baseline. */
    @Benchmark
    public int cipherAlone() throws GeneralSecurityException {
        nonce[0]++;
        SecretKeySpec secret = new SecretKeySpec(key, "AES");
        GCMParameterSpec parameters = new GCMParameterSpec(Byte.SIZE * FrameCipher.TAG_BYTES, nonce);
        cipher.init(Cipher.ENCRYPT_MODE, secret, parameters);
        int sealed = cipher.doFinal(frame, 0, bytes, frame, 0);
        cipher.init(Cipher.DECRYPT_MODE, secret, parameters);
        return cipher.doFinal(frame, 0, sealed, frame, 0);
    }
}
