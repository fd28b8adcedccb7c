package org.consort.host.base.security;

import java.util.List;
import java.util.Optional;
import org.consort.spi.transport.CertificateIdentity;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * What this node presents, and requires of others, at one security level.
 *
 * @param path names the group and its level, so that no other group or level has the same keys
 * @param secret that both ends know; empty if certificates alone decide
 * @param identity by certificate, if there is one; then the other end has to have one too
 * @param members names of the allowed members; empty to allow every authenticated node
 */
record Credentials(String path, byte[] secret, Optional<CertificateIdentity> identity, List<String> members) {

    /** Creates the proof of this end's identity, and of its knowledge of the secret. */
    byte[] prove(String role, byte[] transcript) {
        byte[] mac = mac(role, transcript);
        byte[] signed = identity.map(id -> id.sign(mac)).orElse(new byte[0]);
        byte[] all = java.util.Arrays.copyOf(mac, mac.length + signed.length);
        System.arraycopy(signed, 0, all, mac.length, signed.length);
        return all;
    }

    /**
     * Checks the proof at the other end.
     *
     * @throws Denied if it does not hold
     */
    void check(String member, String role, byte[] transcript, byte[] proof) throws Denied {
        byte[] mac = mac(role, transcript);
        if (proof.length < mac.length
                || !java.security.MessageDigest.isEqual(mac, java.util.Arrays.copyOf(proof, mac.length))) {
            throw new Denied(
                    secret.length == 0 ? "its proof is not valid for this group" : "it does not know the secret");
        }
        byte[] signed = java.util.Arrays.copyOfRange(proof, mac.length, proof.length);
        if (identity.isPresent()) {
            if (signed.length == 0) {
                throw new Denied("it has no certificate");
            }
            identity.get().check(member, mac, signed);
        } else if (signed.length > 0) {
            throw new Denied("it requires a certificate, but this node has none");
        }
        if (!members.isEmpty() && !members.contains(member)) {
            throw new Denied("'" + member + "' is not among security.members " + members);
        }
    }

    private byte[] mac(String role, byte[] transcript) {
        byte[] key = Hkdf.derive(new byte[0], secret, "consort proof " + path, Hkdf.BLOCK_BYTES);
        return Hkdf.mac(key, role.getBytes(java.nio.charset.StandardCharsets.UTF_8), transcript);
    }

    @Override
    public String toString() {
        return "credentials for " + path;
    }
}
