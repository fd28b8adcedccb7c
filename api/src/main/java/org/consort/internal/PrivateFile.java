package org.consort.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * Reads a small text file with passwords or secrets. Only its owner may access it. Its group may also read it if it is
 * provided from outside, as in Kubernetes.
 */
public final class PrivateFile {

    private static final long LIMIT_BYTES = 64 << 10;

    private PrivateFile() {}

    /**
     * Reads the file as UTF-8, without a byte order mark.
     *
     * @throws IllegalArgumentException if the file does not exist, if others can read or change it, if it has more than
     *     64 KiB, or if it is not text; the message has none of its content
     */
    public static String read(Path file) {
        try {
            if (Files.size(file) > LIMIT_BYTES) {
                throw new IllegalArgumentException("the file " + file + " has more than " + LIMIT_BYTES
                        + " bytes: check that it is the right file");
            }
            Optional<String> advice = howToProtect(file);
            if (advice.isPresent()) {
                throw new IllegalArgumentException(
                        "the file " + file + " can be read or changed by other users: " + advice.get());
            }
            return Files.readString(file, StandardCharsets.UTF_8).replaceFirst("^\ufeff", "");
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + file + " can't be read: " + e);
        }
    }

    /** What to do about a file that others can read or change. Empty if {@link #read} accepts its permissions. */
    public static Optional<String> howToProtect(Path file) throws IOException {
        FileStore store = Files.getFileStore(file);
        if (!store.supportsFileAttributeView("posix")) {
            return Optional.empty();
        }
        boolean isProvided = store.isReadOnly()
                || !Files.isWritable(file)
                        && Files.getAttribute(file, "unix:uid").equals(0);
        return howToProtect(file, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), isProvided);
    }

    /** A provided file is on a read-only mount, or only root can change it. */
    static Optional<String> howToProtect(Path file, String permissions, boolean isProvided) {
        if (permissions.matches(isProvided ? "....-.--." : "...--.--.")) {
            return Optional.empty();
        }
        return Optional.of(
                isProvided
                        ? "provide it with mode 0440 and a group of this process. In Kubernetes, set the volume's defaultMode: 0440 and the pod's fsGroup"
                        : "run chmod 600 " + file);
    }
}
