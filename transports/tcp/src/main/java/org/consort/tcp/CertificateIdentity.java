package org.consort.tcp;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * Signs messages with this node's private key, and verifies the signatures of other nodes. Thread-safe.
 *
 * @param certificates this node's key and certificates, and the certificates that it trusts
 */
record CertificateIdentity(Certificates certificates) {

    private static final int CHAIN_LIMIT = 8;

    /**
     * Signs a message. The message must state its purpose, so that the signature can't be reused for another purpose.
     *
     * @return the certificate chain and the signature, for {@link #check} at another node; the message itself is not
     *     included
     * @throws IllegalArgumentException if the key is of an unknown kind
     */
    byte[] sign(byte[] what) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            Signature signer = signature(certificates.key().getAlgorithm());
            signer.initSign(certificates.key());
            signer.update(what);
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(certificates.chain().size());
            for (X509Certificate each : certificates.chain()) {
                put(out, each.getEncoded());
            }
            put(out, signer.sign());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot sign with the private key", e);
        }
        return bytes.toByteArray();
    }

    private static void put(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    /**
     * Checks a signature of another node.
     *
     * @param what the message that the other node must have signed
     * @param sent the result of {@link #sign} at the other node
     * @throws Denied unless the member of this name has signed the message, with a certificate that is trusted now
     */
    void check(String member, byte[] what, byte[] sent) throws Denied {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(sent))) {
            X509Certificate[] theirs = chain(in);
            byte[] signature = part(in);
            certificates.check(member, theirs);
            Signature verifier = signature(theirs[0].getPublicKey().getAlgorithm());
            verifier.initVerify(theirs[0].getPublicKey());
            verifier.update(what);
            if (!verifier.verify(signature)) {
                throw new Denied("its signature does not match its certificate");
            }
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new Denied("its certificate or signature is malformed: " + e.getMessage());
        }
    }

    private static X509Certificate[] chain(DataInputStream in) throws IOException, CertificateException {
        int count = in.readUnsignedByte();
        if (count < 1 || count > CHAIN_LIMIT) {
            throw new IOException(count + " certificates; at least one, at most " + CHAIN_LIMIT);
        }
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        X509Certificate[] chain = new X509Certificate[count];
        for (int i = 0; i < count; i++) {
            Certificate read = factory.generateCertificate(new ByteArrayInputStream(part(in)));
            chain[i] = (X509Certificate) read;
        }
        return chain;
    }

    private static byte[] part(DataInputStream in) throws IOException {
        int length = in.readUnsignedShort();
        if (length > in.available()) {
            throw new IOException("a truncated part");
        }
        return in.readNBytes(length);
    }

    private static Signature signature(String key) throws GeneralSecurityException {
        return switch (key) {
            case "EC" -> Signature.getInstance("SHA256withECDSA");
            case "RSA" -> Signature.getInstance("SHA256withRSA");
            case "RSASSA-PSS" -> {
                Signature pss = Signature.getInstance(key);
                pss.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
                yield pss;
            }
            case "EdDSA", "Ed25519" -> Signature.getInstance("EdDSA");
            default -> throw new IllegalArgumentException("unsupported key type " + key + "; use EC, RSA or Ed25519");
        };
    }
}
