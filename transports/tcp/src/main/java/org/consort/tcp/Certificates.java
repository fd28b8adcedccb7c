package org.consort.tcp;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.consort.internal.PrivateFile;
import org.consort.spi.transport.LinkAuthenticator.Denied;

/**
 * The certificate of this node, and the certificates that it trusts. A certificate belongs to a member if the member's
 * name is its common name, or one of its alternative names of type DNS. Thread-safe.
 *
 * @param key this node's private key
 * @param chain this node's certificate, followed by the chain to a certificate that other nodes trust
 * @param trust checks the certificates of other nodes
 */
record Certificates(PrivateKey key, List<X509Certificate> chain, X509TrustManager trust) {

    private static final int DNS_NAME = 2;

    /** Copies the chain. */
    Certificates {
        chain = List.copyOf(chain);
    }

    /**
     * Reads key stores of type PKCS #12.
     *
     * @param keys key store with one private key and its certificates
     * @param trusted key store with the trusted certificates
     * @param password file with the password of both key stores
     * @throws IllegalArgumentException if the key stores can't be used; the message gives the reason
     */
    static Certificates read(Path keys, Path trusted, Path password) {
        char[] word = PrivateFile.read(password).strip().toCharArray();
        try {
            KeyStore own = load(keys, word);
            String alias = own.aliases().hasMoreElements() ? own.aliases().nextElement() : "";
            if (own.size() != 1 || !own.isKeyEntry(alias)) {
                throw new IllegalArgumentException(
                        "the key store " + keys + " must contain one private key and nothing else");
            }
            Certificate[] certificates = own.getCertificateChain(alias);
            if (certificates == null) {
                throw new IllegalArgumentException(
                        "the key store " + keys + " has a private key without a certificate");
            }
            List<X509Certificate> chain =
                    Arrays.stream(certificates).map(X509Certificate.class::cast).toList();
            return new Certificates((PrivateKey) own.getKey(alias, word), chain, trust(load(trusted, word)));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the key stores " + keys + " and " + trusted + " can't be used: " + e);
        }
    }

    private static KeyStore load(Path file, char[] password) throws GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password);
            return store;
        } catch (IOException e) {
            throw new IllegalArgumentException("the key store " + file + " can't be read: " + e);
        }
    }

    private static X509TrustManager trust(KeyStore trusted) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        for (TrustManager each : factory.getTrustManagers()) {
            if (each instanceof X509TrustManager trust) {
                return trust;
            }
        }
        throw new IllegalArgumentException("this JVM has no trust manager for X.509 certificates");
    }

    /**
     * Checks that this node's certificate belongs to the member.
     *
     * @throws IllegalArgumentException if it does not; the message lists the names in the certificate
     */
    void requireName(String member) {
        wrongName(member).ifPresent(why -> {
            throw new IllegalArgumentException("the certificate of node '" + member + "' " + why);
        });
    }

    /** Returns the names in this node's certificate, and what to do, if it does not belong to the member. */
    Optional<String> wrongName(String member) {
        List<String> names = names(chain.get(0));
        return names.contains(member)
                ? Optional.empty()
                : Optional.of("is for " + names
                        + ": it must have the node's name as its common name or as an alternative name (DNS)");
    }

    /**
     * Checks the certificate chain of another node. That node's own certificate must be the first in the chain.
     *
     * @throws Denied unless the chain is trusted and valid now, and the first certificate belongs to the member
     */
    void check(String member, X509Certificate[] theirs) throws Denied {
        try {
            trust.checkClientTrusted(theirs, theirs[0].getPublicKey().getAlgorithm());
        } catch (CertificateException e) {
            throw new Denied("its certificate is not trusted: " + e.getMessage());
        }
        checkName(member, theirs[0]);
    }

    /**
     * Checks a certificate whose chain is trusted.
     *
     * @throws Denied unless it belongs to the member, and is valid now
     */
    static void checkName(String member, X509Certificate theirs) throws Denied {
        try {
            theirs.checkValidity();
        } catch (CertificateException e) {
            throw new Denied("its certificate is not trusted: " + e.getMessage());
        }
        if (!names(theirs).contains(member)) {
            throw new Denied("it claims to be '" + member + "', with a certificate for " + names(theirs));
        }
    }

    /** The names in a certificate that can be names of members. */
    private static List<String> names(X509Certificate certificate) {
        try {
            List<String> names = new ArrayList<>();
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    names.add(String.valueOf(part.getValue()));
                }
            }
            Collection<List<?>> others = Optional.ofNullable(certificate.getSubjectAlternativeNames())
                    .orElse(List.of());
            for (List<?> other : others) {
                if (other.get(0).equals(DNS_NAME)) {
                    names.add(String.valueOf(other.get(1)));
                }
            }
            return names;
        } catch (InvalidNameException | CertificateException e) {
            return List.of();
        }
    }

    /** Returns the certificate's subject. The result never contains the private key. */
    @Override
    public String toString() {
        return "certificate of " + chain.get(0).getSubjectX500Principal();
    }
}
