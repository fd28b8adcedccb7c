package org.consort.certificates;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

/** A certificate authority for tests. It signs certificates, and writes them to files in the format that nodes read. */
public final class Authority {

    /** The password of all key stores. */
    public static final String PASSWORD = "changeit";

    private final Path folder;
    private final Algorithm kind;
    private final X509Bundle root;

    /**
     * Creates an authority that uses this algorithm for its own key and for the keys of its members.
     *
     * @param folder the directory for all files of the authority
     */
    public Authority(Path folder, String name, Algorithm kind) {
        this.folder = folder;
        this.kind = kind;
        try {
            Files.createDirectories(folder);
            this.root = builder(name).setIsCertificateAuthority(true).buildSelfSigned();
            KeyStore trusted = empty();
            trusted.setCertificateEntry(name, root.getCertificate());
            write(trusted, trusted());
            Files.writeString(password(), PASSWORD);
            Files.setPosixFilePermissions(password(), PosixFilePermissions.fromString("rw-------"));
        } catch (Exception e) {
            throw new AssertionError("no authority " + name, e);
        }
    }

    /** Creates an authority that uses keys on the elliptic curve P-256. */
    public Authority(Path folder, String name) {
        this(folder, name, Algorithm.ecp256);
    }

    private CertificateBuilder builder(String name) {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .algorithm(kind)
                .notBefore(Instant.now().minus(Duration.ofDays(1)))
                .notAfter(Instant.now().plus(Duration.ofDays(30)));
    }

    /**
     * Returns the trust store with the authority's own certificate. A node that uses this file trusts every certificate
     * that the authority signs.
     */
    public Path trusted() {
        return folder.resolve("trusted.p12");
    }

    /** The file with the password. */
    public Path password() {
        return folder.resolve("password");
    }

    /** Writes a member's key store. An existing file is replaced atomically. */
    public Path member(String name) {
        return member(name, as -> as);
    }

    /**
     * Writes a member's key store, with a certificate that the given function customizes. An existing file is replaced
     * atomically.
     */
    public Path member(String name, UnaryOperator<CertificateBuilder> with) {
        Path file = folder.resolve(name + ".p12");
        try {
            X509Bundle made = with.apply(builder(name)).buildIssuedBy(root);
            KeyStore store = empty();
            store.setKeyEntry(name, made.getKeyPair().getPrivate(), PASSWORD.toCharArray(), made.getCertificatePath());
            write(store, file);
            return file;
        } catch (Exception e) {
            throw new AssertionError("no certificate for " + name, e);
        }
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static void write(KeyStore store, Path file) throws GeneralSecurityException, IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        try (OutputStream out = Files.newOutputStream(beside)) {
            store.store(out, PASSWORD.toCharArray());
        }
        Files.move(beside, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
