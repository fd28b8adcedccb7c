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
 * The TCP connection on which a request came. The server does not read from it while it processes the request, so it
 * does not notice if the client disconnects. On Linux, the kernel's table of connections shows that, and whose process
 * a client on this machine is. Elsewhere, a client counts as connected, and as somebody else's.
 */
record ClientConnection(InetSocketAddress server, InetSocketAddress client) {

    private static final List<Path> TABLES = List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));
    private static final Pattern SPACES = Pattern.compile("\\s+");
    /** Of a line of the table: its number, the local address, the remote one, and the state. */
    private static final int LOCAL = 1;

    private static final int REMOTE = 2;
    private static final int STATE = 3;
    private static final String MAPPED = "0000000000000000FFFF0000";
    private static final int OWNER = 7;
    /** The number of {@code ESTABLISHED} in the table. */
    private static final String ESTABLISHED = "01";

    static ClientConnection of(ServletRequest request) {
        return new ClientConnection(
                new InetSocketAddress(request.getLocalAddr(), request.getLocalPort()),
                new InetSocketAddress(request.getRemoteAddr(), request.getRemotePort()));
    }

    /** Whether the client has closed the connection. Reads all connections of this machine, so call it seldom. */
    boolean isClosed() {
        try {
            return TABLES.stream().anyMatch(Files::isReadable)
                    && row(server, client).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether the client is on this machine and runs as the user of this process, or as root. They can read its tokens
     * anyway. Call it seldom.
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

    /** An end of an established connection. */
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
     * An address as the kernel writes it: in words of the machine's order. One of IPv4 is also written as one of IPv6.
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
