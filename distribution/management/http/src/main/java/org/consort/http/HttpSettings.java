package org.consort.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.spi.Settings;

/**
 * The settings of the HTTP API, from the configuration {@code org.consort.http}.
 *
 * @param host the address to listen on
 * @param port the port
 * @param credentials the file of tokens; empty if none are required
 * @param names the host names by which clients may address the server, in addition to its address and the loopback
 *     names
 * @param hasWebConsole true if the Felix Web Console runs on the server
 * @param bounds the limits on requests
 */
record HttpSettings(
        String host, int port, Optional<Path> credentials, List<String> names, boolean hasWebConsole, Bounds bounds) {

    private static final String OWNER = "org.consort.http";
    private static final List<String> KNOWN = List.of(
            "host",
            "port",
            "credentials",
            "names",
            "body.limit.bytes",
            "connections.limit",
            "requests.limit",
            "streams.limit",
            "timeout.ms",
            "events.always",
            "webconsole");
    private static final int PORTS = 65_535;
    private static final long MEGABYTE = 1 << 20;

    /**
     * Limits on requests.
     *
     * @param bodyBytes the maximum size of a request body
     * @param connections the maximum number of open connections
     * @param requests the maximum number of requests that are processed at once. Further requests are told to try again
     *     later
     * @param streams the maximum number of open event streams
     * @param timeoutMillis how long a request waits for its group, and for its body
     * @param keepsEvents true if events are buffered even before any client reads them
     */
    record Bounds(int bodyBytes, int connections, int requests, int streams, long timeoutMillis, boolean keepsEvents) {}

    /**
     * Parses a configuration.
     *
     * @throws IllegalArgumentException for an unknown or invalid setting, or if other machines could use the groups
     *     without credentials
     */
    static HttpSettings of(Map<String, Object> configuration) {
        Map<String, String> own = new TreeMap<>();
        configuration.forEach((name, value) -> {
            if (!Settings.isContainerKey(name) && !String.valueOf(value).isBlank()) {
                own.put(name, String.valueOf(value).trim());
            }
        });
        if (configuration.containsKey("credentials") && !own.containsKey("credentials")) {
            throw new IllegalArgumentException(
                    OWNER
                            + ": 'credentials' is empty, perhaps because it refers to a variable that is not set. Set it to the path of the token file");
        }
        Settings given = new Settings(OWNER, own).allow(KNOWN);
        HttpSettings settings = new HttpSettings(
                given.text("host", "127.0.0.1"),
                (int) given.number("port", 7880, 1, PORTS),
                Optional.ofNullable(own.get("credentials")).map(Path::of),
                Arrays.stream(given.text("names", "").split(","))
                        .map(String::trim)
                        .filter(name -> !name.isEmpty())
                        .toList(),
                given.flag("webconsole", false),
                new Bounds(
                        (int) given.number("body.limit.bytes", MEGABYTE, 1, 64 * MEGABYTE),
                        (int) given.number("connections.limit", ConnectionLimit.byDefault(), 1, Integer.MAX_VALUE),
                        (int) given.number("requests.limit", 64, 1, 1024),
                        (int) given.number("streams.limit", 32, 0, 1024),
                        given.number("timeout.ms", 30_000, 100, 600_000),
                        given.flag("events.always", false)));
        settings.refuseIfOpen();
        return settings;
    }

    InetSocketAddress socketAddress() {
        return new InetSocketAddress(host, port);
    }

    /** Returns the host and port, formatted as in a URL. */
    String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private void refuseIfOpen() {
        try {
            if (credentials.isEmpty() && !InetAddress.getByName(host).isLoopbackAddress()) {
                throw new IllegalArgumentException(
                        OWNER + ": on '" + host + "', clients on other machines need a token."
                                + " Set 'credentials' to a file of NAME = TOKEN lines that only its owner can read, or set 'host' to 127.0.0.1");
            }
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(
                    OWNER + ": 'host' is '" + host + "', which is not an address of this machine: " + e.getMessage(),
                    e);
        }
    }
}
