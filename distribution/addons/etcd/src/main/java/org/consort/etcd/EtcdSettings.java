package org.consort.etcd;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.spi.Settings;

/**
 * The settings of a server; see docs/reference/etcd.md.
 *
 * @param advertise the client URL that this server advertises; empty to derive it from the address
 * @param credentials the path of Consort's token file
 * @param isRestricted whether only clients with a token or a certificate may connect
 * @param isAnonymous whether every client may use the keys without a login, unless etcd's own users are enabled
 */
record EtcdSettings(
        String table,
        InetSocketAddress address,
        Optional<String> advertise,
        Optional<Path> credentials,
        boolean isRestricted,
        boolean isAnonymous,
        Optional<TlsFiles> tls,
        Limits limits,
        Duration progressInterval) {

    static final String PID = "org.consort.etcd";

    private static final Pattern URL = Pattern.compile("https?://([^\\s/,:\\[]+|\\[[^\\s/,]+])(?::([1-9]\\d{0,4}))?");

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

    /**
     * The resource limits of a server.
     *
     * @param operations the maximum number of operations in one list of a transaction
     */
    record Limits(int connections, long bufferBytes, int operations) {}

    /**
     * Parses and validates the settings.
     *
     * @param home the directory against which file names are resolved
     * @throws IllegalArgumentException if a setting is unknown or invalid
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
                given.flag("anonymous", false),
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
        settings.check();
        return settings;
    }

    /** Returns true if the settings admit only this node's own user without a login. */
    boolean isPrivate() {
        return !isRestricted && !isAnonymous;
    }

    private void check() {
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
                !address.getAddress().isLoopbackAddress() && isPrivate(),
                "on '" + address.getHostString()
                        + "', anyone who can reach this machine could change the keys. Set 'credentials' or 'tls.ca'."
                        + " If you have enabled etcd's own authentication, or trust the network, set 'anonymous = true'");
    }

    private static boolean isUrl(String text) {
        Matcher parts = URL.matcher(text);
        return parts.matches() && (parts.group(2) == null || Integer.parseInt(parts.group(2)) <= 65_535);
    }

    /** Returns the URL at which clients reach the server, given the port that it listens on. */
    String url(int port) {
        String host = address.getHostString();
        return advertise.orElse((tls.isPresent() ? "https://" : "http://")
                + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    private static Optional<TlsFiles> tls(Optional<Path> certificate, Optional<Path> key, Optional<Path> authorities) {
        if (certificate.isEmpty() && key.isEmpty() && authorities.isEmpty()) {
            return Optional.empty();
        }
        refuseIf(certificate.isEmpty() || key.isEmpty(), "TLS needs both 'tls.certificate' and 'tls.key'");
        return Optional.of(new TlsFiles(certificate.orElseThrow(), key.orElseThrow(), authorities));
    }

    private static void refuseIf(boolean condition, String why) {
        if (condition) {
            throw new IllegalArgumentException(PID + ": " + why);
        }
    }
}
