package org.consort.links;

import java.util.ArrayList;
import java.util.List;
import org.consort.spi.Settings;
import org.consort.spi.transport.SocketErrors;

/**
 * The settings that all transports have in common, validated. See docs/reference/transports.md.
 *
 * @param transport the transport's type, for error messages
 * @param bind the address to listen on; port 0 selects any free port
 * @param advertised the address that other nodes dial; empty for the bound address
 * @param handshakeMillis timeout for a connecting node to identify itself, and for a dialled node to answer
 * @param goodbyeMillis how long closing waits for the peers' acknowledgement
 * @param crashEvidence whether a refused connection is reported as evidence of a crash
 */
public record LinkSettings(
        String transport,
        Endpoint bind,
        String advertised,
        int handshakeMillis,
        int goodbyeMillis,
        boolean crashEvidence) {

    /** The maximum number of incoming links of one group. */
    public static final int LINKS_LIMIT = 1024;

    private static final int LOCAL_HANDSHAKE_MILLIS = 2000;

    private static final List<String> KNOWN =
            List.of("bind", "port", "advertised", "handshake.ms", "goodbye.ms", "crash.evidence");

    /** Returns the names of the common settings, followed by the given names of a transport's own settings. */
    public static List<String> with(List<String> own) {
        List<String> all = new ArrayList<>(KNOWN);
        all.addAll(own);
        return List.copyOf(all);
    }

    /**
     * Reads and validates the common settings. Does not check for unknown names.
     *
     * @param port the default port
     * @param handshakeMillis the default of {@code handshake.ms}
     * @throws IllegalArgumentException for an invalid setting; the message explains what to do
     */
    public static LinkSettings read(String transport, Settings settings, int port, int handshakeMillis) {
        return new LinkSettings(
                transport,
                bind(transport, settings, port),
                advertised(transport, settings),
                (int) settings.number("handshake.ms", handshakeMillis, 10, 60_000),
                (int) settings.number("goodbye.ms", 500, 0, 60_000),
                settings.flag("crash.evidence", true));
    }

    /**
     * Reads the settings of a transport that has no IP address, and that no other machine can reach. {@link #bind} has
     * no meaning then.
     *
     * @param own the names of the settings that only this transport has
     * @throws IllegalArgumentException for an unknown or invalid setting; the message explains what to do
     */
    public static LinkSettings local(String transport, Settings settings, String... own) {
        List<String> known = new ArrayList<>(with(List.of(own)));
        known.removeAll(List.of("bind", "port", "advertised"));
        return read(transport, settings.allow(known), 0, LOCAL_HANDSHAKE_MILLIS);
    }

    private static Endpoint bind(String transport, Settings settings, int documented) {
        String host = settings.text("bind", "127.0.0.1").trim();
        int port = (int) settings.number("port", documented, 0, 65_535);
        Endpoint bind = new Endpoint(host, port);
        if (host.isEmpty() || Endpoint.parse(bind.toString()).isEmpty()) {
            throw new IllegalArgumentException("transport " + transport + ": setting 'bind' is '" + host
                    + "'; it must be a host name or IP address of this machine, without a port");
        }
        boolean everywhere = host.equals("0.0.0.0") || host.matches("[0:]+");
        if (everywhere && settings.text("advertised", "").isBlank()) {
            throw new IllegalArgumentException(
                    "transport " + transport + ": setting 'bind' is '" + host
                            + "', which other nodes cannot connect to; set 'advertised' to the address at which they reach this node");
        }
        return bind;
    }

    private static String advertised(String transport, Settings settings) {
        String text = settings.text("advertised", "").trim();
        boolean hostOnly = Endpoint.parse(text).isEmpty();
        if (!text.isEmpty() && hostOnly && Endpoint.parse(text + ":1").isEmpty()) {
            throw new IllegalArgumentException("transport " + transport + ": setting 'advertised' is '" + text
                    + "'; it must be host, host:port, [IPv6] or [IPv6]:port");
        }
        return text;
    }

    /** True if processes on other machines can reach the port. */
    public boolean isExposed() {
        String host = bind.host();
        return !host.equals("localhost") && !host.startsWith("127.") && !host.matches("\\[?(0*:)*:?0*1\\]?");
    }

    /** The address that other nodes dial, once the port is bound. */
    public String address(int boundPort) {
        if (advertised.isEmpty()) {
            return new Endpoint(bind.host(), boundPort).toString();
        }
        return Endpoint.parse(advertised).isPresent() ? advertised : advertised + ":" + boundPort;
    }

    /** Returns an error message that explains why the port could not be bound, and what to do. */
    public String cannotListen(Throwable cause) {
        String reason = NetworkErrors.describe(cause);
        String remedy = SocketErrors.isAddressInUse(cause)
                ? "the port is in use by another process: stop it, or choose another port with the setting 'port' of "
                        + "transport " + transport + " (0 for any free one)"
                : "set 'bind' of transport " + transport + " to a host name or IP address of this machine";
        return "cannot listen on " + bind + ": " + remedy + " (" + reason + ")";
    }
}
