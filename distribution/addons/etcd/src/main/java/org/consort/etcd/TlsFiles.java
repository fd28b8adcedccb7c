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
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.PrivateFile;
import org.consort.internal.RenewableCertificate;
import org.slf4j.Logger;

/** Loads and reloads the server's certificate, private key and certificate authorities. Thread-safe. */
final class TlsFiles {

    private static final Logger LOG = PlainTextLogger.of(TlsFiles.class);

    /** The signature algorithm for each supported type of key. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

    private final AtomicBoolean isReloading = new AtomicBoolean();
    private final RenewableCertificate<Loaded> loaded;

    private record Contents(ByteString chain, String key, Optional<ByteString> authorities) {}

    private record Loaded(List<X509Certificate> chain, SslContext context) {}

    private record PemFiles(Path certificate, Path key, Optional<Path> authorities)
            implements RenewableCertificate.Source<Loaded> {

        @Override
        public List<Path> files() {
            return Stream.concat(Stream.of(certificate, key), authorities.stream())
                    .toList();
        }

        @Override
        public Loaded load() throws IOException, GeneralSecurityException {
            return parse(new Contents(
                    ByteString.copyFrom(Files.readAllBytes(certificate)),
                    PrivateFile.read(key),
                    authorities.isPresent()
                            ? Optional.of(ByteString.copyFrom(Files.readAllBytes(authorities.get())))
                            : Optional.empty()));
        }

        @Override
        public List<X509Certificate> chain(Loaded loaded) {
            return loaded.chain();
        }
    }

    /**
     * Loads the files.
     *
     * @throws IllegalArgumentException if the files cannot be used
     */
    TlsFiles(Path certificate, Path key, Optional<Path> authorities) {
        try {
            this.loaded =
                    new RenewableCertificate<>(new PemFiles(certificate, key, authorities), InstantSource.system());
        } catch (IllegalArgumentException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IllegalArgumentException(EtcdSettings.PID + ": the TLS files can't be used: " + cause, e);
        }
    }

    /** Returns a TLS handler for a new connection. */
    SslHandler newHandler(ByteBufAllocator allocator) {
        return loaded.current().context().newHandler(allocator);
    }

    /** Returns the expiry time of the certificate in use. */
    Instant expiry() {
        return loaded.expiry();
    }

    /** Returns true if the files have changed and the new contents cannot be used. */
    boolean hasError() {
        return loaded.isRenewalRejected();
    }

    /** Returns what is wrong with the certificate. */
    List<Group.Condition> conditions() {
        return loaded.conditions();
    }

    /**
     * Applies the rule of a renewal to the files of the next server.
     *
     * @throws IllegalArgumentException if clients would deny their certificate, but not this one
     */
    void checkSuccessor(TlsFiles next) {
        next.loaded.fault().filter(why -> loaded.fault().isEmpty()).ifPresent(why -> {
            throw new IllegalArgumentException(EtcdSettings.PID + ": the certificate " + why
                    + ". The edit takes effect when the TLS files are usable");
        });
    }

    /**
     * Reloads the files on the executor, unless a reload is already in progress. If the new files cannot be used, logs
     * the reason and keeps the previous certificate and key.
     */
    void reload(Executor executor) {
        if (!isReloading.getAndSet(true)) {
            try {
                executor.execute(this::reloadNow);
            } catch (OutOfMemoryError e) {
                isReloading.set(false);
                throw e;
            }
        }
    }

    private void reloadNow() {
        try {
            if (loaded.renew()) {
                LOG.info(
                        "etcd front end: new connections use the changed TLS files. The certificate expires at {}",
                        expiry());
            }
            loaded.reportNew(condition -> LOG.error("etcd front end: {}", condition.message()));
        } finally {
            isReloading.set(false);
        }
    }

    private static Loaded parse(Contents contents) throws IOException, GeneralSecurityException {
        if (!contents.key().contains("BEGIN PRIVATE KEY")) {
            throw new KeyException(
                    "'tls.key' must be an unencrypted key in PKCS #8. 'openssl pkcs8 -topk8 -nocrypt -in FILE' converts one");
        }
        SslContext context = contextOf(contents);
        List<X509Certificate> chain = new ArrayList<>();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        // Other blocks, such as a key, are skipped, as Netty does.
        for (Matcher block = CERTIFICATE.matcher(contents.chain().toStringUtf8()); block.find(); ) {
            chain.add((X509Certificate) factory.generateCertificate(
                    ByteString.copyFromUtf8(block.group()).newInput()));
        }
        if (chain.isEmpty()) {
            throw new CertificateException("'tls.certificate' has no block that begins with BEGIN CERTIFICATE");
        }
        checkPair(chain.get(0).getPublicKey(), contents.key());
        return new Loaded(chain, context);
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
