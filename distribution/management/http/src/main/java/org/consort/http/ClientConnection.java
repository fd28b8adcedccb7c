package org.consort.http;

import jakarta.servlet.ServletRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The TCP connection on which a request arrived. The server does not read from the connection while it processes the
 * request, so it does not notice if the client disconnects. On Linux, the kernel's connection table shows whether the
 * client is still connected, and which user owns the process of a local client. On other systems, a client is assumed
 * to be connected and to belong to another user.
 */
record ClientConnection(InetSocketAddress server, InetSocketAddress client) {

    private static final List<Path> TABLES = List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));
    private static final Pattern SPACES = Pattern.compile("\\s+");
    /**
     * Column indexes in the kernel's connection table. A line begins with its number, the local address, the remote
     * address and the state.
     */
    private static final int LOCAL = 1;

    private static final int REMOTE = 2;
    private static final int STATE = 3;
    private static final String MAPPED = "0000000000000000FFFF0000";
    private static final int OWNER = 7;
    /** The code for the state {@code ESTABLISHED} in the kernel's connection table. */
    private static final String ESTABLISHED = "01";

    static ClientConnection of(ServletRequest request) {
        return new ClientConnection(
                new InetSocketAddress(request.getLocalAddr(), request.getLocalPort()),
                new InetSocketAddress(request.getRemoteAddr(), request.getRemotePort()));
    }

    /**
     * Returns true if the client has closed the connection. Scans all connections of this machine, so avoid calling it
     * frequently.
     */
    boolean isClosed() {
        try {
            return TABLES.stream().anyMatch(Files::isReadable)
                    && row(server, client).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns true if the client is on this machine and runs as the same user as this process, or as root. Such a
     * client could read the node's tokens anyway. Avoid calling this method frequently.
     */
    boolean isOwn() {
        try {
            String self = String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
            return row(client, server)
                    .filter(row -> row[OWNER].equals(self) || row[OWNER].equals("0"))
                    .isPresent();
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns the row of the kernel's connection table for one end of an established connection. */
    private static Optional<String[]> row(InetSocketAddress from, InetSocketAddress to) throws IOException {
        List<String> local = written(from);
        List<String> remote = written(to);
        for (Path table : TABLES) {
            if (Files.isReadable(table)) {
                try (Stream<String> lines = Files.lines(table)) {
                    Optional<String[]> found = lines.map(line -> SPACES.split(line.trim()))
                            .filter(row -> row.length > OWNER
                                    && local.contains(row[LOCAL])
                                    && remote.contains(row[REMOTE])
                                    && row[STATE].equals(ESTABLISHED))
                            .findFirst();
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Formats an address as it appears in the kernel's connection table: as hexadecimal words in native byte order.
     * Also returns the IPv4-mapped IPv6 form, in which an IPv4 address may appear.
     */
    private static List<String> written(InetSocketAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress().getAddress()).order(ByteOrder.nativeOrder());
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            text.append(String.format(Locale.ROOT, "%08X", bytes.getInt()));
        }
        text.append(String.format(Locale.ROOT, ":%04X", address.getPort()));
        return List.of(text.toString(), MAPPED + text);
    }
}
