package org.consort.config;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.internal.Digests;
import org.consort.internal.Utf8;

/** A folder with one file for the state of each configuration. Not thread-safe. */
final class SavedStates {

    private static final String SUFFIX = ".state";

    private final Path folder;
    private final Map<String, byte[]> saved = new HashMap<>();

    SavedStates(Path folder) {
        this.folder = folder;
    }

    List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
            return files.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        }
    }

    /** Replaces a state atomically, unless it is unchanged. */
    void save(String pid, byte[] state) throws IOException {
        if (!Arrays.equals(saved.get(pid), state)) {
            // A PID need not be a valid name of a file.
            String name = HexFormat.of().formatHex(Digests.sha256().digest(Utf8.encode(pid)));
            Path next = Files.write(folder.resolve("next"), state, CREATE, TRUNCATE_EXISTING, WRITE, DSYNC);
            Files.move(next, folder.resolve(name + SUFFIX), StandardCopyOption.ATOMIC_MOVE);
            saved.put(pid, state);
        }
    }
}
