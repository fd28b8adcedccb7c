package org.consort.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.consort.Group.Condition;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.RenewableCertificate;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.slf4j.Logger;

/**
 * TLS 1.3 for one transport. Both ends of each connection present a certificate, which has to name the member at that
 * end. Certificates that are renewed on disk are used for connections that begin later. Thread-safe.
 */
final class Tls {

    private static final Logger LOG = PlainTextLogger.of(Tls.class);
    private static final String VERSION = "TLSv1.3";

    private final RenewableCertificate<Contexts> certificate;

    /** The name of this node, once a channel has been opened. */
    private volatile Optional<String> member;

    /** The TLS contexts for new connections. */
    private record Contexts(Certificates certificates, SslContext dialling, SslContext accepting) {}

    /**
     * Reads the files. Their check includes a handshake of this node with itself, so the first connection does not have
     * to wait until the classes are loaded.
     *
     * @throws IllegalArgumentException if the files are not valid; the message gives the reason
     */
    Tls(TlsFiles files) {
        this(files, Optional.empty());
        certificate.reportNew(Tls::log);
    }

    private Tls(TlsFiles files, Optional<String> member) {
        this.member = member;
        this.certificate = new RenewableCertificate<>(new KeyStores(files), InstantSource.system());
    }

    /**
     * Checks the files as a renewal does.
     *
     * @throws IllegalArgumentException if peers would deny their certificate
     */
    static void requireUsable(TlsFiles files, Optional<MemberId> self) {
        new Tls(files, self.map(MemberId::name)).fault().ifPresent(why -> {
            throw new IllegalArgumentException("the certificate from " + files.keystore() + " " + why
                    + ". The edit takes effect when the TLS files are usable");
        });
    }

    private final class KeyStores implements RenewableCertificate.Source<Contexts> {

        private final TlsFiles files;

        KeyStores(TlsFiles files) {
            this.files = files;
        }

        @Override
        public List<Path> files() {
            return List.of(files.keystore(), files.truststore(), files.password());
        }

        @Override
        public Contexts load() {
            return read(files);
        }

        @Override
        public List<X509Certificate> chain(Contexts loaded) {
            return loaded.certificates.chain();
        }

        @Override
        public Optional<String> fault(Contexts loaded) {
            return member.flatMap(loaded.certificates::wrongName)
                    .or(() -> HandshakeWarmup.of(loaded.dialling, loaded.accepting)
                            .map(why -> "is not accepted with this node's own trust store, " + files.truststore() + " ("
                                    + why + ")"));
        }
    }

    private static Contexts read(TlsFiles files) {
        Certificates own = files.read();
        // Sign once now, so that an unsupported key type fails here, and not when the first crash report is created.
        new CertificateIdentity(own).sign(new byte[0]);
        X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
        try {
            // Netty must not check host names: a certificate names a member, not a host, and we check that name
            // ourselves.
            SslContext dialling = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .protocols(VERSION)
                    .keyManager(own.key(), chain)
                    .trustManager(own.trust())
                    .endpointIdentificationAlgorithm(null)
                    .build();
            SslContext accepting = SslContextBuilder.forServer(own.key(), chain)
                    .sslProvider(SslProvider.JDK)
                    .protocols(VERSION)
                    .trustManager(own.trust())
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
            return new Contexts(own, dialling, accepting);
        } catch (SSLException e) {
            throw new IllegalArgumentException("transport tcp: cannot use TLS with " + own + ": " + e.getMessage(), e);
        }
    }

    /** Uses files that have changed, unless they would replace a good certificate with an unusable one. */
    void renew() {
        if (certificate.renew()) {
            LOG.info(
                    "transport=tcp new links use the renewed {}, valid until {}",
                    certificate.current().certificates,
                    certificate.expiry());
        }
        certificate.reportNew(Tls::log);
    }

    private static void log(Condition condition) {
        if (condition.kind() == Condition.Kind.CERTIFICATE_REJECTED) {
            LOG.warn("CONSORT-T104 transport=tcp {}", condition.message());
        } else {
            LOG.warn("CONSORT-T103 transport=tcp {}", condition.message());
        }
    }

    /** Returns why peers would deny the certificate in use. */
    Optional<String> fault() {
        return certificate.fault();
    }

    /** Returns what is wrong with this node's certificate. */
    List<Condition> conditions() {
        return certificate.conditions();
    }

    /**
     * Checks that this node's certificate names the given member. Renewed certificates must then name it too.
     *
     * @throws IllegalArgumentException if it does not; the message lists the names in the certificate
     */
    void requireName(MemberId self) {
        member = Optional.of(self.name());
        Certificates own = certificate.current().certificates;
        if (own.wrongName(self.name()).isPresent()) {
            certificate.checkAgain();
        }
        own.requireName(self.name());
    }

    /** Returns the current key and certificates, for signing and verifying messages outside of TLS connections. */
    CertificateIdentity identity() {
        return new CertificateIdentity(certificate.current().certificates);
    }

    /** The statistics of TLS. */
    Statistics statistics() {
        Instant expiry = certificate.expiry();
        return Statistics.builder()
                .put("tls.valid.until", expiry.toString())
                .put("tls.expiry.seconds", expiry.getEpochSecond())
                .build();
    }

    /** Creates the TLS handler for a connection that this node initiates. */
    SslHandler dialling(Channel channel) {
        return new Sealing(certificate.current().dialling.newEngine(channel.alloc()));
    }

    /** Creates the TLS handler for a connection that this node has accepted. */
    SslHandler accepting(Channel channel) {
        return new Sealing(certificate.current().accepting.newEngine(channel.alloc()));
    }

    /**
     * Checks which member is at the other end.
     *
     * @throws Denied unless the other end's certificate names this member, and is valid now
     */
    void check(Channel channel, MemberId member) throws Denied {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            throw new Denied("it presented no certificate");
        }
        try {
            // The TLS handshake has already verified the certificate's chain of trust.
            Certificate theirs = tls.engine().getSession().getPeerCertificates()[0];
            Certificates.checkName(member.name(), (X509Certificate) theirs);
        } catch (SSLPeerUnverifiedException e) {
            throw new Denied("it presented no certificate");
        }
    }

    /**
     * A TLS handler that closes the connection immediately if data is waiting to be sent, as a connection without TLS
     * does. Otherwise it sends close_notify first. That notification is not needed here, because a link that ends
     * without Consort's own goodbye message counts as broken anyway.
     */
    private static final class Sealing extends SslHandler {

        Sealing(SSLEngine engine) {
            super(engine);
            // Disable Netty's TLS handshake timeout, because the creator of the connection applies one timeout to the
            // whole attempt.
            setHandshakeTimeoutMillis(0);
        }

        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
            ChannelOutboundBuffer waiting = context.channel().unsafe().outboundBuffer();
            if (waiting != null && waiting.totalPendingWriteBytes() > 0) {
                context.close(promise);
            } else {
                super.close(context, promise);
            }
        }
    }
}
