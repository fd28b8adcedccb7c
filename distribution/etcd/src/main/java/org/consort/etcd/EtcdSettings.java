package org.consort.etcd;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.spi.PrivateFile;
import org.consort.spi.Settings;

/**
 * The settings of a server; see docs/etcd.md.
 *
 * @param advertise the URL for other clients; empty to derive it from the address
 * @param credentials the file of Consort's tokens
 * @param isRestricted whether only clients with a token or a certificate may connect
 */
record EtcdSettings(
        String table,
        InetSocketAddress address,
        Optional<String> advertise,
        Optional<Path> credentials,
        boolean isRestricted,
        Optional<SslContext> tls,
        Limits limits,
        Duration progressInterval) {

    static final String PID = "org.consort.etcd";

    private static final Pattern URL = Pattern.compile("https?://([^\\s/,:\\[]+|\\[[^\\s/,]+])(?::([1-9]\\d{0,4}))?");

    /** By the type of the key. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private static final List<String> KNOWN = List.of(
            "table",
            "host",
            "port",
            "advertise",
            "credentials",
            "anonymous",
            "tls.certificate",
            "tls.key",
            "tls.ca",
            "connections.limit",
            "buffers.limit.mb",
            "transaction.limit",
            "watch.progress.ms");

    /** @param operations in one list of a transaction */
    record Limits(int connections, long bufferBytes, int operations) {}

    /**
     * Checks the settings.
     *
     * @param home the folder against which the names of files are resolved
     * @throws IllegalArgumentException if one is unknown or invalid
     */
    static EtcdSettings of(Map<String, String> values, Path home) {
        Settings given = new Settings(PID, values).allow(KNOWN);
        values.forEach(
                (name, value) -> refuseIf(value.isBlank(), "'" + name + "' is empty: give it a value, or remove it"));
        Function<String, Optional<Path>> file =
                name -> Optional.ofNullable(values.get(name)).map(home::resolve);
        EtcdSettings settings = new EtcdSettings(
                given.text("table", "etcd"),
                new InetSocketAddress(given.text("host", "127.0.0.1"), (int) given.number("port", 2379, 0, 65_535)),
                Optional.ofNullable(values.get("advertise")),
                file.apply("credentials"),
                values.containsKey("credentials") || values.containsKey("tls.ca"),
                tls(file.apply("tls.certificate"), file.apply("tls.key"), file.apply("tls.ca")),
                new Limits(
                        (int) given.number("connections.limit", 4096, 1, Integer.MAX_VALUE),
                        given.number(
                                        "buffers.limit.mb",
                                        Runtime.getRuntime().maxMemory() / 4 >> 20,
                                        4,
                                        Integer.MAX_VALUE)
                                << 20,
                        (int) given.number("transaction.limit", 128, 1, 1024)),
                Duration.ofMillis(given.number("watch.progress.ms", 600_000, 100, 86_400_000)));
        settings.check(given.flag("anonymous", false));
        return settings;
    }

    private void check(boolean isOpenOnPurpose) {
        refuseIf(!table.matches("[A-Za-z0-9._-]{1,64}"), "'table' must have 1 to 64 letters, digits, '.', '_' or '-'");
        refuseIf(
                table.matches("(etcd|objects|scheduler)\\..*"),
                "table '" + table + "' belongs to Consort itself: choose another name");
        refuseIf(
                address.isUnresolved(),
                "'host' is '" + address.getHostString() + "', which is not a known name or address");
        refuseIf(
                advertise.filter(url -> !isUrl(url)).isPresent(),
                "'advertise' must be one URL, such as http://node1:2379");
        refuseIf(
                address.getAddress().isAnyLocalAddress() && advertise.isEmpty(),
                "clients can't connect to '" + address.getHostString()
                        + "': set 'advertise' to this node's URL, such as http://node1:2379");
        refuseIf(
                !address.getAddress().isLoopbackAddress() && !isRestricted && !isOpenOnPurpose,
                "on '" + address.getHostString()
                        + "', anyone who can reach this machine could change the keys. Set 'credentials' or 'tls.ca'."
                        + " If you have enabled etcd's own authentication, or trust the network, set 'anonymous = true'");
    }

    private static boolean isUrl(String text) {
        Matcher parts = URL.matcher(text);
        return parts.matches() && (parts.group(2) == null || Integer.parseInt(parts.group(2)) <= 65_535);
    }

    /** The URL at which clients reach a server that has this port. */
    String url(int port) {
        String host = address.getHostString();
        return advertise.orElse((tls.isPresent() ? "https://" : "http://")
                + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    private static Optional<SslContext> tls(
            Optional<Path> certificate, Optional<Path> key, Optional<Path> authorities) {
        if (certificate.isEmpty() && key.isEmpty() && authorities.isEmpty()) {
            return Optional.empty();
        }
        refuseIf(certificate.isEmpty() || key.isEmpty(), "TLS needs both 'tls.certificate' and 'tls.key'");
        String pem = PrivateFile.read(key.orElseThrow());
        refuseIf(
                !pem.contains("BEGIN PRIVATE KEY"),
                "'tls.key' must be an unencrypted key in PKCS #8. 'openssl pkcs8 -topk8 -nocrypt -in FILE' converts one");
        try {
            byte[] chain = Files.readAllBytes(certificate.orElseThrow());
            SslContextBuilder builder = SslContextBuilder.forServer(
                    new ByteArrayInputStream(chain), new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
            checkPair(chain, pem);
            authorities.ifPresent(file -> builder.trustManager(file.toFile()).clientAuth(ClientAuth.REQUIRE));
            // gRPC offers only HTTP/2. A client that offers both, such as curl, wants JSON.
            return Optional.of(builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_1_1,
                            ApplicationProtocolNames.HTTP_2))
                    .build());
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(PID + ": the TLS files can't be used: " + e, e);
        }
    }

    /** With the key of another certificate, the port would open, but every handshake would fail. */
    private static void checkPair(byte[] chain, String pem) throws GeneralSecurityException {
        PublicKey certified = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(chain))
                .getPublicKey();
        String type = certified.getAlgorithm();
        if (!SIGNATURES.containsKey(type)) {
            return;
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

    private static void refuseIf(boolean condition, String why) {
        if (condition) {
            throw new IllegalArgumentException(PID + ": " + why);
        }
    }
}
