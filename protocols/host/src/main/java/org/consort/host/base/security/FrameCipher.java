package org.consort.host.base.security;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.consort.SecurityLevel;

/**
 * Seals the frames of one link, or opens them: AES-GCM with the link's own key and a counter, which is not sent, since
 * a link keeps its frames whole and in order. So a sealed frame is accepted only once, in its place, on its link. At
 * {@link SecurityLevel#AUTHENTICATED} the frame itself stays readable.
 *
 * <p>Works on arrays, for which JVMs have fast instructions. One thread at a time.
 */
final class FrameCipher {

    /** By how many bytes a sealed frame is longer. */
    static final int TAG_BYTES = 16;

    private static final int NONCE_BYTES = 12;
    /**
     * After this many frames, both ends continue with a key derived from the last one: far below what one key may seal
     * (NIST SP 800-38D, 8.3).
     */
    static final long FRAMES_PER_KEY = 1L << 20;

    private SecretKeySpec key;
    private final Cipher cipher;
    private final boolean encrypts;
    private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private byte[] unsent = new byte[0];
    private long frames;

    FrameCipher(byte[] key, SecurityLevel level) {
        this.key = new SecretKeySpec(key, "AES");
        this.encrypts = level == SecurityLevel.ENCRYPTED;
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES-GCM", e);
        }
    }

    /**
     * Seals a frame in place.
     *
     * @param bytes with room after the frame for {@link #TAG_BYTES}
     * @param length of the frame, which begins at 0
     */
    void seal(byte[] bytes, int length) {
        try {
            begin(Cipher.ENCRYPT_MODE);
            if (encrypts) {
                cipher.doFinal(bytes, 0, length, bytes, 0);
            } else {
                System.arraycopy(unsent(bytes, length), length, bytes, length, TAG_BYTES);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a frame of " + length + " bytes can't be encrypted or authenticated", e);
        }
    }

    /**
     * Opens a sealed frame in place.
     *
     * @param length of the sealed frame, which begins at 0
     * @return false if it is not what the other end has sealed as the next frame of this link
     */
    boolean open(byte[] bytes, int length) {
        if (length < TAG_BYTES) {
            return false;
        }
        try {
            begin(encrypts ? Cipher.DECRYPT_MODE : Cipher.ENCRYPT_MODE);
            if (encrypts) {
                cipher.doFinal(bytes, 0, length, bytes, 0);
                return true;
            }
            int tag = length - TAG_BYTES;
            return MessageDigest.isEqual(
                    Arrays.copyOfRange(unsent(bytes, tag), tag, length), Arrays.copyOfRange(bytes, tag, length));
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * The frame as it would be sent if it were encrypted, with its tag. A frame that is only authenticated gets the
     * same tag: whoever could forge the one could forge the other. JVMs compute it faster than the tag of additional
     * data, which they copy twice into fresh memory.
     */
    private byte[] unsent(byte[] bytes, int length) throws GeneralSecurityException {
        if (unsent.length < length + TAG_BYTES) {
            unsent = new byte[CipherBuffers.roomFor(length + TAG_BYTES)];
        }
        cipher.doFinal(bytes, 0, length, unsent, 0);
        return unsent;
    }

    private void begin(int mode) throws GeneralSecurityException {
        if (frames == FRAMES_PER_KEY) {
            byte[] next = Hkdf.derive(new byte[0], key.getEncoded(), "consort next key", KeyExchange.KEY_BYTES);
            key = new SecretKeySpec(next, "AES");
            frames = 0;
        }
        nonce.putLong(0, frames++);
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce.array()));
    }
}
