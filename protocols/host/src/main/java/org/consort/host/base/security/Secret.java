package org.consort.host.base.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** A secret that only the members of a group know. Its name is a local label, which the {@link Keyring} holds. */
record Secret(String text) {

    byte[] bytes() {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns a MAC that proves knowledge of this secret. The proof is valid only for the given group, role and
     * transcript.
     */
    byte[] prove(String group, String role, byte[] transcript) {
        byte[] key = Hkdf.derive(new byte[0], bytes(), "consort proof " + group, Hkdf.BLOCK_BYTES);
        return Hkdf.mac(key, role.getBytes(StandardCharsets.UTF_8), transcript);
    }

    /**
     * Returns true if the proof was computed with this secret for the given group, role and transcript. The comparison
     * takes constant time.
     */
    boolean verifies(String group, String role, byte[] transcript, byte[] proof) {
        return MessageDigest.isEqual(prove(group, role, transcript), proof);
    }

    @Override
    public String toString() {
        return "(secret)";
    }
}
