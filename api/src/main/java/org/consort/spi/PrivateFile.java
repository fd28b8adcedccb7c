package org.consort.spi;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** Reads a small text file that only its owner may access, such as passwords and secrets. */
public final class PrivateFile {

    private static final long LIMIT_BYTES = 64 << 10;
    private static final Set<PosixFilePermission> OTHERS = Set.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);

    private PrivateFile() {}

    /**
     * Reads the file as UTF-8, without a byte order mark.
     *
     * @throws IllegalArgumentException if the file does not exist, if others can read or change it, if it has more than 64 KiB, or if it is not text;
     *     the message has none of its content
     */
    public static String read(Path file) {
        try {
            if (Files.size(file) > LIMIT_BYTES) {
                throw new IllegalArgumentException("the file " + file + " has more than " + LIMIT_BYTES
                        + " bytes: check that it is the right file");
            }
            if (Files.getFileStore(file).supportsFileAttributeView("posix")
                    && Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS::contains)) {
                throw new IllegalArgumentException(
                        "the file " + file + " can be read or changed by other users: run chmod 600 on it");
            }
            return Files.readString(file, StandardCharsets.UTF_8).replaceFirst("^\ufeff", "");
        } catch (IOException e) {
            throw new IllegalArgumentException("the file " + file + " can't be read: " + e);
        }
    }
}
