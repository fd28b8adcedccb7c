package org.consort.etcd;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.PrivateFile;
import org.slf4j.Logger;

/**
 * Loads and reloads the server's certificate, private key and certificate authorities. It detects changes by comparing
 * the contents of the files, because their modification times need not change when a symbolic link is swapped, as
 * Kubernetes does. Thread-safe.
 */
final class TlsFiles {

    private static final Logger LOG = PlainTextLogger.of(TlsFiles.class);

    /** The signature algorithm for each supported type of key. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private final Path certificate;
    private final Path key;
    private final Optional<Path> authorities;
    private final AtomicBoolean isReloading = new AtomicBoolean();
    private volatile Loaded loaded;

    /** The reason why the changed files cannot be used; empty if there is no problem. */
    private volatile String error = "";

    private record Contents(ByteString chain, String key, Optional<ByteString> authorities) {}

    private record Loaded(Contents contents, X509Certificate certificate, SslContext context) {}

    /**
     * Loads the files.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    TlsFiles(Path certificate, Path key, Optional<Path> authorities) {
        this.certificate = certificate;
        this.key = key;
        this.authorities = authorities;
        try {
            this.loaded = load(read());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(EtcdSettings.PID + ": the TLS files can't be used: " + e, e);
        }
    }

    /** Returns a TLS handler for a new connection. */
    SslHandler newHandler(ByteBufAllocator allocator) {
        return loaded.context().newHandler(allocator);
    }

    /** Returns the expiry time of the certificate in use. */
    @SuppressWarnings("JavaUtilDate") // X509Certificate provides its expiry time only as a java.util.Date.
    Instant expiry() {
        return loaded.certificate().getNotAfter().toInstant();
    }

    /** Returns true if the files have changed and the new contents cannot be used. */
    boolean hasError() {
        return !error.isEmpty();
    }

    /**
     * Reloads the files on the executor, unless a reload is already in progress. If the new files cannot be used, logs
     * the reason and keeps the previous certificate and key.
     */
    void reload(Executor executor) {
        if (!isReloading.getAndSet(true)) {
            executor.execute(this::reloadNow);
        }
    }

    private void reloadNow() {
        try {
            Contents contents = read();
            if (!contents.equals(loaded.contents())) {
                Loaded next = load(contents);
                next.certificate().checkValidity();
                loaded = next;
                LOG.info(
                        "etcd front end: new connections use the changed TLS files. The certificate expires at {}",
                        expiry());
            }
            error = "";
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (!error.equals(e.toString())) {
                error = e.toString();
                LOG.error(
                        "etcd front end: the changed TLS files can't be used, so the previous ones stay in use: {}. Fix them before this node restarts, or its certificate expires at {}",
                        error,
                        expiry());
            }
        } finally {
            isReloading.set(false);
        }
    }

    private Contents read() throws IOException {
        return new Contents(
                ByteString.copyFrom(Files.readAllBytes(certificate)),
                PrivateFile.read(key),
                authorities.isPresent()
                        ? Optional.of(ByteString.copyFrom(Files.readAllBytes(authorities.get())))
                        : Optional.empty());
    }

    private static Loaded load(Contents contents) throws IOException, GeneralSecurityException {
        if (!contents.key().contains("BEGIN PRIVATE KEY")) {
            throw new KeyException(
                    "'tls.key' must be an unencrypted key in PKCS #8. 'openssl pkcs8 -topk8 -nocrypt -in FILE' converts one");
        }
        SslContext context = contextOf(contents);
        X509Certificate first = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(contents.chain().newInput());
        checkPair(first.getPublicKey(), contents.key());
        return new Loaded(contents, first, context);
    }

    private static SslContext contextOf(Contents contents) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(
                contents.chain().newInput(),
                ByteString.copyFromUtf8(contents.key()).newInput());
        contents.authorities()
                .ifPresent(pem -> builder.trustManager(pem.newInput()).clientAuth(ClientAuth.REQUIRE));
        // Prefer HTTP/1.1. A gRPC client offers only HTTP/2, so a client that offers both protocols, such as curl,
        // wants JSON.
        return builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_1_1,
                        ApplicationProtocolNames.HTTP_2))
                .build();
    }

    /**
     * Checks that the private key belongs to the certificate. With a mismatched key, the port would open, but every
     * handshake would fail.
     */
    private static void checkPair(PublicKey certified, String pem) throws GeneralSecurityException {
        String type = certified.getAlgorithm();
        if (!SIGNATURES.containsKey(type)) {
            throw new KeyException("the key of 'tls.certificate' has the type " + type + ": use RSA or ECDSA");
        }
        byte[] key = Base64.getMimeDecoder().decode(pem.replaceFirst("(?s).*?BEGIN PRIVATE KEY-*([^-]*).*", "$1"));
        Signature signature = Signature.getInstance(SIGNATURES.get(type));
        signature.initSign(KeyFactory.getInstance(type).generatePrivate(new PKCS8EncodedKeySpec(key)));
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        if (!signature.verify(signed)) {
            throw new KeyException("'tls.key' is not the key of the first certificate in 'tls.certificate'");
        }
    }
}
