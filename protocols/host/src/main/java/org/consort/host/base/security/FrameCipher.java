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
 * Seals (authenticates and encrypts) the frames of one link, or opens (verifies and decrypts) them. It uses AES-GCM
 * with the link's own key, and a frame counter as the nonce. The counter is not sent, because a link delivers its
 * frames whole and in order. So a sealed frame is accepted only once, at its position in the sequence, and on its own
 * link. At {@link SecurityLevel#AUTHENTICATED}, the frame itself is not encrypted.
 *
 * <p>It works on arrays, for which JVMs have fast intrinsics. It must be used by one thread at a time.
 */
final class FrameCipher {

    /** The length of the authentication tag that sealing appends to a frame. */
    static final int TAG_BYTES = 16;

    private static final int NONCE_BYTES = 12;
    /**
     * The number of frames after which both ends switch to a new key, derived from the previous key. This is far below
     * the limit for one key (NIST SP 800-38D, 8.3).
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
     * @param bytes the frame, followed by room for {@link #TAG_BYTES}
     * @param length the length of the frame, which begins at index 0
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
     * @param length the length of the sealed frame, which begins at index 0
     * @return false if the bytes are not the next frame that the other end of this link has sealed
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
     * Encrypts the frame into a scratch array only to compute its tag; the ciphertext is not sent. A frame that is only
     * authenticated thus has the same tag as if it were encrypted, and is equally hard to forge. JVMs compute this
     * faster than the tag of additional authenticated data, which they copy twice into fresh memory.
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
