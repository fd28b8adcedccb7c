package org.consort.internal;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * Reads a small text file that contains passwords or secrets, and checks the file's permissions. Only the file's owner
 * may have access. If the file is provided from outside, as in Kubernetes, its POSIX group may also have read access.
 */
public final class PrivateFile {

    private static final long LIMIT_BYTES = 64 << 10;

    private PrivateFile() {}

    /**
     * Reads the file as UTF-8, without a byte order mark.
     *
     * @throws IllegalArgumentException if the file does not exist, if other users can read or change it, if it has more
     *     than 64 KiB, or if it is not text; the message never contains the file's content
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
            return ByteOrderMark.strip(Files.readString(file, StandardCharsets.UTF_8));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "the file " + file + " is not UTF-8 text, but perhaps UTF-16 or Latin-1: save it as UTF-8", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + file + " can't be read: " + e);
        }
    }

    /**
     * Returns advice on how to fix the permissions of a file that other users can read or change. Returns empty if
     * {@link #read} accepts the file's permissions.
     */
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

    /**
     * Returns advice on how to fix the given POSIX permissions, or empty if they are acceptable. {@code isProvided} is
     * true if the file is on a read-only mount, or only root can change it.
     */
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
