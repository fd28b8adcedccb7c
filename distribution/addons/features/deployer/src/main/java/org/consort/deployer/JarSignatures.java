package org.consort.deployer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathValidator;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that every entry of a jar is signed by a certificate that chains to a truststore. Revocation is not checked.
 */
final class JarSignatures {

    private static final Pattern SIGNATURE_FILE =
            Pattern.compile("META-INF/([^/]+\\.(SF|RSA|DSA|EC)|SIG-[^/]+)", Pattern.CASE_INSENSITIVE);
    private static final String CODE_SIGNING = "1.3.6.1.5.5.7.3.3";
    private static final long MAX_EXPANDED_BYTES = 1L << 30;

    private final Path truststore;
    private final PKIXParameters trust;

    private JarSignatures(Path truststore, PKIXParameters trust) {
        this.truststore = truststore;
        this.trust = trust;
    }

    /** Returns a verifier that trusts the certificates in a PKCS #12 or JKS file. */
    static JarSignatures trusting(Path truststore, String password) {
        try {
            PKIXParameters trust =
                    new PKIXParameters(KeyStore.getInstance(truststore.toFile(), password.toCharArray()));
            trust.setRevocationEnabled(false);
            return new JarSignatures(truststore, trust);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new DeploymentException(
                    "check 'truststore' and 'password' in " + DeployerSettings.PID + ".cfg; the certificates in "
                            + truststore + " can't be read",
                    e);
        }
    }

    /** Throws unless every entry of the jar is signed by a trusted signer. */
    void verify(String bundle, Path file) throws IOException {
        Map<CodeSigner, Boolean> trusted = new HashMap<>();
        Set<String> names = new HashSet<>();
        long budget = MAX_EXPANDED_BYTES;
        try (JarFile jar = new JarFile(file.toFile(), true)) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                long sizeBytes = read(jar, entry, budget);
                budget -= sizeBytes;
                if (budget < 0 || !names.add(entry.getName())) {
                    throw refusal(bundle, "it has a duplicate entry, or expands to more than 1 GiB");
                } else if (needsNoSignature(entry, sizeBytes)) {
                    continue;
                }
                CodeSigner[] signers = entry.getCodeSigners();
                if (signers == null) {
                    throw refusal(bundle, entry.getName() + " is not signed");
                } else if (Stream.of(signers).noneMatch(each -> trusted.computeIfAbsent(each, this::isTrusted))) {
                    throw refusal(
                            bundle,
                            "the certificate of its signer is not trusted, has expired, or is not for code signing");
                }
            }
            checkComplete(bundle, jar, names);
        } catch (SecurityException e) {
            throw refusal(bundle, "it was changed after it was signed (" + e.getMessage() + ")");
        }
    }

    /**
     * Returns true for signature files and for directory entries without content. A directory entry with content must
     * be signed, because Java loads a class from the entry {@code A.class/} if there is no {@code A.class}.
     */
    private static boolean needsNoSignature(JarEntry entry, long sizeBytes) {
        return entry.isDirectory()
                ? sizeBytes == 0
                : SIGNATURE_FILE.matcher(entry.getName()).matches();
    }

    /**
     * Checks that no signed entry has been removed from the jar. The JDK does not detect this, so an attacker could
     * otherwise remove, for example, the description of a component that checks access.
     */
    private void checkComplete(String bundle, JarFile jar, Set<String> names) throws IOException {
        Manifest manifest = Objects.requireNonNullElse(jar.getManifest(), new Manifest());
        manifest.getEntries().forEach((name, section) -> {
            if (!names.contains(name)
                    && section.keySet().stream().anyMatch(key -> key.toString().endsWith("-Digest"))) {
                throw refusal(bundle, name + " was removed after it was signed");
            }
        });
    }

    /**
     * Reads an entry to its end, or until it exceeds the limit, and returns the number of bytes read. The JDK verifies
     * an entry while it is read, and provides its signers only afterwards.
     */
    private static long read(JarFile jar, JarEntry entry, long limitBytes) throws IOException {
        byte[] buffer = new byte[8192];
        long total = 0;
        try (InputStream in = jar.getInputStream(entry)) {
            for (int n = in.read(buffer); n >= 0 && total <= limitBytes; n = in.read(buffer)) {
                total += n;
            }
        }
        return total;
    }

    private boolean isTrusted(CodeSigner signer) {
        List<? extends Certificate> chain = signer.getSignerCertPath().getCertificates();
        List<? extends Certificate> belowAnchor = chain.stream()
                .takeWhile(each ->
                        trust.getTrustAnchors().stream().noneMatch(anchor -> each.equals(anchor.getTrustedCert())))
                .toList();
        try {
            X509Certificate own = (X509Certificate) chain.get(0);
            own.checkValidity();
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(belowAnchor), trust);
            // Check the key usage, because the same authority may also issue server certificates, which must not be
            // usable for signing code.
            return own.getExtendedKeyUsage() == null
                    || own.getExtendedKeyUsage().contains(CODE_SIGNING);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private DeploymentException refusal(String bundle, String why) {
        return new DeploymentException("bundle " + bundle + " is refused: " + why
                + ". Sign it with jarsigner, using a certificate that chains to " + truststore);
    }
}
