package org.consort.aeron;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.consort.links.NetworkErrors;

/**
 * The directory of one embedded media driver. It is created for the driver, locked while this process runs, and removed
 * when the driver closes. Directories that killed processes have left behind are recognised because nobody holds their
 * locks, and are removed.
 *
 * <p>The driver's own directory is inside a private directory that only this user may enter. Other users can create
 * files next to the private directory, but can't put symbolic links into it, which could make the clean-up delete files
 * elsewhere.
 */
final class DriverDirectory implements AutoCloseable {

    private static final String PREFIX = "consort-aeron-";
    private static final String LOCK = ".lock";
    /**
     * The suffix of the names of this process's directories. A process must not test its own locks, because POSIX
     * releases all locks that a process has on a file as soon as the process closes any channel of that file.
     */
    private static final String OWN = "-" + ProcessHandle.current().pid();

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path path;
    private final Path lockFile;
    private final FileChannel lock;

    private DriverDirectory(Path path, Path lockFile, FileChannel lock) {
        this.path = path;
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /**
     * Returns the parent directory for the drivers' directories. It is the configured directory if there is one,
     * otherwise shared memory if that is writable, and otherwise the directory for temporary files.
     */
    static Path parent(String configured) {
        if (!configured.isEmpty()) {
            return Path.of(configured);
        }
        return Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * Reserves and locks a new folder for a driver.
     *
     * @throws UncheckedIOException if that fails; the message names the folder
     */
    static DriverDirectory make(Path parent, int port) {
        try {
            Files.createDirectories(parent);
            String name = PREFIX + port + "-" + UUID.randomUUID().toString().substring(0, 8) + OWN;
            Path fresh = parent.resolve(name + ".new");
            Path lockFile = parent.resolve(name + LOCK);
            FileChannel channel = createLockFile(fresh);
            channel.lock();
            sweep(parent, Files.getOwner(fresh));
            createPrivate(parent.resolve(name));
            // Rename the lock file last, so that other processes find it only when it is already locked.
            Files.move(fresh, lockFile, StandardCopyOption.ATOMIC_MOVE);
            return new DriverDirectory(parent.resolve(name), lockFile, channel);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "transport aeron cannot use the folder " + parent + " (" + NetworkErrors.describe(e)
                            + "): set 'directory' to one that this process may write to, on a memory file system if there is one",
                    e);
        }
    }

    /**
     * Creates the lock file so that only its owner can open it. Another user who could read the file could lock it
     * first, and this process would then wait forever.
     */
    private static FileChannel createLockFile(Path file) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        return hasPermissions(file)
                ? FileChannel.open(file, options, OWNER_ONLY_FILE)
                : FileChannel.open(file, options);
    }

    private static void createPrivate(Path folder) throws IOException {
        if (hasPermissions(folder)) {
            Files.createDirectory(folder, OWNER_ONLY);
        } else {
            Files.createDirectory(folder);
        }
    }

    private static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static void sweep(Path parent, UserPrincipal user) throws IOException {
        List<Path> locks;
        try (Stream<Path> files = Files.list(parent)) {
            locks = files.filter(file -> file.getFileName().toString().startsWith(PREFIX)
                            && file.getFileName().toString().endsWith(LOCK)
                            && !file.getFileName().toString().endsWith(OWN + LOCK))
                    .toList();
        }
        for (Path file : locks) {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && isOwn(file, user)) {
                sweepOne(file, user);
            }
        }
    }

    private static Path folderOf(Path lockFile) {
        String name = lockFile.getFileName().toString();
        return lockFile.resolveSibling(name.substring(0, name.length() - LOCK.length()));
    }

    /**
     * Returns true if the path is a directory that belongs to this user and that only this user may enter. The
     * attributes are read in one step, because another user can replace the file at this path at any time, unless it
     * belongs to this user.
     */
    private static boolean isPrivate(Path folder, UserPrincipal user) throws IOException {
        if (!hasPermissions(folder)) {
            return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS) && isOwn(folder, user);
        }
        try {
            PosixFileAttributes found =
                    Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory()
                    && found.owner().equals(user)
                    && found.permissions().equals(OWNER_ONLY.value());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static boolean isOwn(Path path, UserPrincipal user) throws IOException {
        try {
            return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user);
        } catch (NoSuchFileException e) {
            // Another process has just removed the file.
            return false;
        }
    }

    private static void sweepOne(Path lockFile, UserPrincipal user) throws IOException {
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
            if (channel.tryLock() == null) {
                return;
            }
            // Check the folder only while holding the lock. Before that, the owning process may remove the folder, and
            // another user may create a file with the same name.
            Path folder = folderOf(lockFile);
            if (isPrivate(folder, user)) {
                delete(folder);
            }
            if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(lockFile);
            }
        } catch (OverlappingFileLockException | NoSuchFileException e) {
            // The file is locked by this process under another name, or another process has just removed it.
            return;
        }
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Returns the path at which the media driver creates its own directory. */
    Path path() {
        return path.resolve("driver");
    }

    /**
     * Returns the total size of all files in the folder. Files that are created or deleted during the call may or may
     * not be counted.
     */
    static long bytes(Path folder) {
        long[] sum = {0};
        try (Stream<Path> all = Files.walk(folder)) {
            all.forEach(file -> sum[0] += file.toFile().isFile() ? file.toFile().length() : 0);
        } catch (IOException | UncheckedIOException e) {
            // A file was deleted after it was listed.
            return sum[0];
        }
        return sum[0];
    }

    /**
     * Returns the free space in the folder, or {@link Long#MAX_VALUE} if it is not known. This method queries the
     * folder itself and not its mount, because the mount can't be determined in every environment.
     */
    static long free(Path folder) {
        File there = folder.toFile();
        // A total size of 0 means that the size is not known.
        return there.getTotalSpace() == 0 ? Long.MAX_VALUE : there.getUsableSpace();
    }

    /**
     * Returns true if the mount of the folder can be determined. That is not possible in a chroot, or where /proc is
     * hidden.
     */
    boolean isMountKnown() {
        try {
            Files.getFileStore(lockFile);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            delete(path);
            Files.deleteIfExists(lockFile);
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + path, e);
        }
    }
}
