package org.consort.host.base.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.consort.SecurityLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a sealed (authenticated or encrypted) frame is accepted only once, only in order, and only if it is
 * unmodified.
 */
class FrameCipherTest {

    private static final byte[] KEY = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FRAME = "pay 100 to bob".getBytes(StandardCharsets.US_ASCII);

    private static FrameCipher cipher(SecurityLevel level) {
        return new FrameCipher(KEY, level);
    }

    private static byte[] sealed(FrameCipher by, byte[] frame) {
        byte[] bytes = Arrays.copyOf(frame, frame.length + FrameCipher.TAG_BYTES);
        by.seal(bytes, frame.length);
        return bytes;
    }

    private static boolean opens(FrameCipher by, byte[] bytes) {
        return by.open(bytes.clone(), bytes.length);
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTHENTICATED", "ENCRYPTED"})
    void frames_of_all_small_lengths_survive_a_round_trip(SecurityLevel level) {
        FrameCipher out = cipher(level);
        FrameCipher in = cipher(level);
        for (int length = 0; length < 200; length++) {
            byte[] frame = new byte[length];
            Arrays.fill(frame, (byte) length);
            byte[] bytes = sealed(out, frame);
            assertTrue(in.open(bytes, bytes.length), "length " + length);
            assertArrayEquals(frame, Arrays.copyOf(bytes, length));
        }
    }

    @Test
    void authenticated_frame_stays_plaintext_and_encrypted_frame_does_not() {
        assertTrue(text(sealed(cipher(SecurityLevel.AUTHENTICATED), FRAME)).startsWith("pay 100 to bob"));
        assertFalse(text(sealed(cipher(SecurityLevel.ENCRYPTED), FRAME)).contains("bob"));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTHENTICATED", "ENCRYPTED"})
    void frame_with_any_single_bit_flipped_is_rejected(SecurityLevel level) {
        byte[] bytes = sealed(cipher(level), FRAME);
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            byte[] changed = bytes.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertFalse(opens(cipher(level), changed), "bit " + bit);
        }
        assertTrue(opens(cipher(level), bytes));
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTHENTICATED", "ENCRYPTED"})
    void truncated_or_extended_frame_is_rejected(SecurityLevel level) {
        byte[] bytes = sealed(cipher(level), FRAME);
        for (int length = 0; length < bytes.length; length++) {
            assertFalse(opens(cipher(level), Arrays.copyOf(bytes, length)), "length " + length);
        }
        assertFalse(opens(cipher(level), Arrays.copyOf(bytes, bytes.length + 1)));
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTHENTICATED", "ENCRYPTED"})
    void replayed_or_reordered_frame_is_rejected(SecurityLevel level) {
        FrameCipher out = cipher(level);
        byte[] first = sealed(out, FRAME);
        byte[] second = sealed(out, FRAME);
        assertFalse(Arrays.equals(first, second));
        assertFalse(opens(cipher(level), second), "the second before the first");
        FrameCipher in = cipher(level);
        assertTrue(opens(in, first));
        assertFalse(opens(in, first), "the first again");
    }

    @Test
    void frame_is_rejected_by_a_cipher_with_another_key_or_security_level() {
        byte[] bytes = sealed(cipher(SecurityLevel.ENCRYPTED), FRAME);
        assertFalse(opens(new FrameCipher(new byte[16], SecurityLevel.ENCRYPTED), bytes));
        assertFalse(opens(cipher(SecurityLevel.AUTHENTICATED), bytes));
        assertFalse(opens(cipher(SecurityLevel.ENCRYPTED), sealed(cipher(SecurityLevel.AUTHENTICATED), FRAME)));
    }

    @Test
    @Tag("full")
    void sender_and_receiver_rotate_the_key_at_the_same_frame() {
        FrameCipher out = cipher(SecurityLevel.ENCRYPTED);
        FrameCipher in = cipher(SecurityLevel.ENCRYPTED);
        byte[] bytes = new byte[1 + FrameCipher.TAG_BYTES];
        for (long i = 0; i < FrameCipher.FRAMES_PER_KEY - 1; i++) {
            bytes[0] = 7;
            out.seal(bytes, 1);
            if (!in.open(bytes, bytes.length)) {
                throw new AssertionError("frame " + i);
            }
        }
        for (int i = 0; i < 3; i++) {
            assertTrue(opens(in, sealed(out, FRAME)), i + " frames from the last of the first key");
        }
    }

    @Test
    void same_frame_encrypts_to_different_bytes_after_a_key_rotation() {
        FrameCipher out = cipher(SecurityLevel.ENCRYPTED);
        byte[] first = sealed(out, FRAME);
        byte[] scratch = new byte[FrameCipher.TAG_BYTES];
        for (long i = 1; i < FrameCipher.FRAMES_PER_KEY; i++) {
            out.seal(scratch, 0);
        }
        byte[] again = sealed(out, FRAME);
        assertEquals(first.length, again.length);
        assertFalse(Arrays.equals(first, again), "a number is used twice with one key");
    }
}
