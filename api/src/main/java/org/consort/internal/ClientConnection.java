package org.consort.internal;

import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** Whose process the client of a connection is. */
    public enum Owner {
        /** It runs as the same user as this process, or as root, and so could read the node's tokens anyway. */
        OWN,
        /** It runs as another user or on another machine, or this system never shows who it is. */
        OTHER,
        /** The table can't be read now, or the client has gone. This says nothing about the client. */
        UNKNOWN
    }

    /** Reads the kernel's connection table. */
    interface Table {
        /** Passes each line to the consumer until that returns false. */
        void scan(Predicate<String> lines) throws IOException;
    }

    /**
     * Returns true if the client has closed the connection. Scans all connections of this machine, so avoid calling it
     * frequently.
     */
    public boolean isClosed() {
        try {
            return isOwnerVisible()
                    && find(ClientConnection::scan, List.of(reversed())).values().stream()
                            .noneMatch(row -> row[STATE].equals(ESTABLISHED));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns who the client is. Scans all connections of this machine, so keep an answer that is not unknown. */
    public Owner owner() {
        return owners(List.of(this)).getOrDefault(this, Owner.UNKNOWN);
    }

    /** Returns the {@link #owner} of each connection, with one scan. */
    public static Map<ClientConnection, Owner> owners(List<ClientConnection> connections) {
        try {
            return isOwnerVisible()
                    ? owners(
                            ClientConnection::scan,
                            String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid")),
                            connections)
                    : all(connections, Owner.OTHER);
        } catch (IOException e) {
            return all(connections, Owner.UNKNOWN);
        }
    }

    static Map<ClientConnection, Owner> owners(Table table, String self, List<ClientConnection> connections)
            throws IOException {
        Map<ClientConnection, String[]> rows = find(table, connections);
        List<ClientConnection> missing =
                connections.stream().filter(each -> !rows.containsKey(each)).toList();
        if (!missing.isEmpty()) {
            // The table is no snapshot: the kernel may skip a row if another socket closes between two reads. And only
            // the server's row tells a client on another machine from one that has reset its connection.
            rows.putAll(find(
                    table,
                    missing.stream()
                            .flatMap(each -> Stream.of(each, each.reversed()))
                            .toList()));
        }
        Map<ClientConnection, Owner> owners = new HashMap<>();
        for (ClientConnection each : connections) {
            String[] row = rows.get(each);
            if (row == null) {
                owners.put(each, rows.containsKey(each.reversed()) || isEmpty(table) ? Owner.OTHER : Owner.UNKNOWN);
            } else if (isOrphan(row)) {
                owners.put(each, Owner.UNKNOWN);
            } else {
                owners.put(each, row[OWNER].equals(self) || row[OWNER].equals("0") ? Owner.OWN : Owner.OTHER);
            }
        }
        return owners;
    }

    private static Map<ClientConnection, Owner> all(List<ClientConnection> connections, Owner owner) {
        Map<ClientConnection, Owner> owners = new HashMap<>();
        connections.forEach(each -> owners.put(each, owner));
        return owners;
    }

    /** The kernel lists a socket that its process has closed with no inode, and with root as its owner. */
    private static boolean isOrphan(String[] row) {
        return row[INODE].equals("0");
    }

    /** A system that only imitates Linux may list nothing, not even the server's own port. */
    private static boolean isEmpty(Table table) throws IOException {
        AtomicBoolean isEmpty = new AtomicBoolean(true);
        table.scan(line -> {
            isEmpty.set(!line.contains(": "));
            return isEmpty.get();
        });
        return isEmpty.get();
    }

    private ClientConnection reversed() {
        return new ClientConnection(client, server);
    }

    /** Returns the row of each client's socket, if the table has one. */
    private static Map<ClientConnection, String[]> find(Table table, List<ClientConnection> connections)
            throws IOException {
        Map<String, ClientConnection> byEnds = new HashMap<>();
        connections.forEach(each -> ends(each.client, each.server).forEach(text -> byEnds.put(text, each)));
        Map<ClientConnection, String[]> found = new HashMap<>();
        table.scan(line -> {
            ClientConnection connection = byEnds.get(endsIn(line));
            if (connection != null) {
                found.put(connection, SPACES.split(line.trim()));
            }
            return found.size() < connections.size();
        });
        return found;
    }

    private static void scan(Predicate<String> lines) throws IOException {
        for (Path table : TABLES) {
            if (Files.isReadable(table)) {
                // Unlike a channel, this reader also works on a thread that has been interrupted.
                try (BufferedReader in =
                        new BufferedReader(new FileReader(table.toFile(), StandardCharsets.US_ASCII))) {
                    for (String line = in.readLine(); line != null; line = in.readLine()) {
                        if (!lines.test(line)) {
                            return;
                        }
                    }
                }
            }
        }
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
