package org.consort.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A TCP connection that a server of this process has accepted. On Linux, the kernel's connection table shows whether
 * the client is still connected, and which user has opened the socket of a local client. On other systems, a client is
 * assumed to be connected and to belong to another user.
 */
public record ClientConnection(InetSocketAddress server, InetSocketAddress client) {

    private static final List<Path> TABLES = List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /**
     * Column indexes in the kernel's connection table. A line begins with its number, the local address, the remote
     * address and the state.
     */
    private static final int STATE = 3;

    private static final int OWNER = 7;
    private static final int INODE = 9;

    private static final String MAPPED = "0000000000000000FFFF0000";
    /** The code for the state {@code ESTABLISHED} in the kernel's connection table. */
    private static final String ESTABLISHED = "01";

    /** Returns true if this system shows which user a client runs as. */
    public static boolean isOwnerVisible() {
        return TABLES.stream().anyMatch(Files::isReadable);
    }

    /**
     * Returns true if the client has closed the connection. Scans all connections of this machine, so avoid calling it
     * frequently.
     */
    public boolean isClosed() {
        try {
            return isOwnerVisible()
                    && find(
                                    List.of(this),
                                    each -> ends(each.server, each.client),
                                    row -> row[STATE].equals(ESTABLISHED))
                            .isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns true if the client is on this machine and runs as the same user as this process, or as root. Such a
     * client could read the node's tokens anyway. Scans all connections of this machine, so call it once for each
     * connection.
     */
    public boolean isOwn() {
        return !own(List.of(this)).isEmpty();
    }

    /** Returns the connections that {@link #isOwn} is true for, with one scan. */
    public static Set<ClientConnection> own(List<ClientConnection> connections) {
        try {
            String self = String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
            // The kernel lists a socket that its process has closed with no inode, and with root as its owner.
            return find(
                    connections,
                    each -> ends(each.client, each.server),
                    row -> !row[INODE].equals("0") && (row[OWNER].equals(self) || row[OWNER].equals("0")));
        } catch (IOException | UnsupportedOperationException e) {
            return Set.of();
        }
    }

    /** Returns the connections whose row in the kernel's connection table meets the condition. */
    private static Set<ClientConnection> find(
            List<ClientConnection> connections,
            Function<ClientConnection, List<String>> ends,
            Predicate<String[]> condition)
            throws IOException {
        Map<String, ClientConnection> byEnds = new HashMap<>();
        connections.forEach(each -> ends.apply(each).forEach(text -> byEnds.put(text, each)));
        Set<ClientConnection> found = new HashSet<>();
        for (Path table : TABLES) {
            if (found.size() < connections.size() && Files.isReadable(table)) {
                try (Stream<String> lines = Files.lines(table)) {
                    lines.filter(line -> byEnds.containsKey(endsIn(line)) && condition.test(SPACES.split(line.trim())))
                            .map(line -> byEnds.get(endsIn(line)))
                            .distinct()
                            .limit(connections.size() - found.size())
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    private static String endsIn(String line) {
        int local = line.indexOf(": ") + 2;
        return line.substring(local, line.indexOf(' ', line.indexOf(' ', local) + 1));
    }

    /** Returns the forms in which the table may name the socket at one end of a connection. */
    private static List<String> ends(InetSocketAddress from, InetSocketAddress to) {
        List<String> local = written(from);
        List<String> remote = written(to);
        return IntStream.range(0, local.size())
                .mapToObj(form -> local.get(form) + " " + remote.get(form))
                .toList();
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
