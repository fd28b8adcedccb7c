package org.consort.links;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A host and a port, written {@code host:port}, or {@code [host]:port} for IPv6.
 *
 * @param host host name or IP address, without brackets
 * @param port 0 to 65535
 */
public record Endpoint(String host, int port) {

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern IPV4 =
            Pattern.compile("(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\\.(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])){3}");

    /** The maximum length of an endpoint's text, in characters. A host name has at most 253 characters. */
    public static final int TEXT_LIMIT = 262;

    /**
     * Parses a text of the form {@code host:port} or {@code [host]:port}. Returns empty if the text has neither form.
     */
    public static Optional<Endpoint> parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0 || text.length() > TEXT_LIMIT) {
            return Optional.empty();
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (bracketed) {
            host = host.substring(1, host.length() - 1);
        }
        boolean colons = host.indexOf(':') >= 0;
        if (host.isEmpty()
                || bracketed != colons
                || colons && literal("[" + host + "]").isEmpty()) {
            return Optional.empty();
        }
        String port = text.substring(colon + 1);
        if (!PORT.matcher(port).matches() || Integer.parseInt(port) > 65535) {
            return Optional.empty();
        }
        return Optional.of(new Endpoint(host, Integer.parseInt(port)));
    }

    /** The host as an IP address, if it is written as one. This never queries a name server. */
    public Optional<InetAddress> number() {
        if (host.indexOf(':') >= 0) {
            return literal("[" + host + "]");
        }
        return IPV4.matcher(host).matches() ? literal(host) : Optional.empty();
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.getByName(text));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
