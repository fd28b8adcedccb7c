package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out which user's process listens at a port of this machine. Another user could have taken a node's port to learn its tokens. */
final class PortOwner {

    private static final List<Path> TABLES = List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int STATE = 3;
    private static final int OWNER = 7;
    private static final String LISTENS = "0A";

    private PortOwner() {}

    /**
     * The ID of a user who listens at a port, or has accepted a client's connection there, and is neither root nor the owner of a file. Empty where
     * the kernel does not show it.
     */
    static Optional<String> foreignOwner(int port, int clientPort, Path file) throws IOException {
        String local = String.format(Locale.ROOT, ":%04X", port);
        String remote = String.format(Locale.ROOT, ":%04X", clientPort);
        for (Path table : TABLES) {
            if (Files.isReadable(table)) {
                String owner = String.valueOf(Files.getAttribute(file, "unix:uid"));
                try (Stream<String> lines = Files.lines(table)) {
                    Optional<String> found = lines.map(line -> SPACES.split(line.trim()))
                            .filter(row -> row.length > OWNER && row[LOCAL].endsWith(local))
                            .filter(row -> row[STATE].equals(LISTENS) || row[REMOTE].endsWith(remote))
                            .map(row -> row[OWNER])
                            .filter(user -> !user.equals(owner) && !user.equals("0"))
                            .findFirst();
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
        }
        return Optional.empty();
    }
}
