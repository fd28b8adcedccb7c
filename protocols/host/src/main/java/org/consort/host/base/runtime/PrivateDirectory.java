package org.consort.host.base.runtime;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.UUID;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/** Creates and checks directories that other users of the computer can neither read nor change. */
public final class PrivateDirectory {

    private static final Logger LOG = PlainTextLogger.of(PrivateDirectory.class);

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private PrivateDirectory() {}

    /**
     * Creates a private directory inside a world-writable directory or, if it exists, checks that the current user owns
     * it. A failure to create it is ignored, because the code that needs the directory reports the error.
     *
     * @throws IOException if another user owns the directory, or if it is a link or not a directory
     */
    public static void require(Path directory) throws IOException {
        if (!hasOwners(directory)) {
            return;
        }
        try {
            Files.createDirectory(directory, OWNER_ONLY);
        } catch (FileAlreadyExistsException e) {
            check(directory);
        } catch (IOException e) {
            LOG.debug("{} can't be created", directory, e);
        }
    }

    /** Creates a private directory and its missing parents. The permissions of existing directories are not changed. */
    public static void create(Path directory) throws IOException {
        if (hasOwners(directory)) {
            Files.createDirectories(directory, OWNER_ONLY);
        } else {
            Files.createDirectories(directory);
        }
    }

    /**
     * Opens a new file for reading and writing, which is deleted when it is closed. Creating and opening are one step,
     * so even the owner of the directory can't replace the file in between.
     */
    public static FileChannel openTemporaryFile(Path directory, String suffix) throws IOException {
        create(directory);
        Path file = directory.resolve(UUID.randomUUID() + suffix);
        Set<StandardOpenOption> options = Set.of(
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        return hasOwners(directory)
                ? FileChannel.open(
                        file,
                        options,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                : FileChannel.open(file, options);
    }

    private static void check(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("it is a symbolic link, or not a directory");
        }
        UserPrincipal owner = Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS);
        if (!isOwn(owner)) {
            throw new IOException("it belongs to user " + owner.getName());
        }
        if (!OWNER_ONLY.value().equals(Files.getPosixFilePermissions(directory))) {
            Files.setPosixFilePermissions(directory, OWNER_ONLY.value());
        }
    }

    private static boolean hasOwners(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Returns true if the given owner is the user that this process runs as. It compares file owners, because Java has
     * no API for that user.
     */
    private static boolean isOwn(UserPrincipal owner) throws IOException {
        Path process = Path.of("/proc/self");
        if (Files.exists(process) && Files.getOwner(process).equals(owner)) {
            return true;
        }
        // Either /proc/self does not exist, or it belongs to root because this program has more privileges than its
        // user.
        Path file = Files.createTempFile("consort", "");
        try {
            return Files.getOwner(file).equals(owner);
        } finally {
            Files.delete(file);
        }
    }
}
