package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Creates the home directories of containers. */
public final class HomeFolders {

    /**
     * The folders that only the container's user may read, because they contain the groups' messages and the output of
     * jobs.
     */
    private static final List<String> PRIVATE = List.of("log", "run", "cache", "data");

    /** Changes the configuration of a new home before it takes effect. */
    public interface Setup {
        void configure(EtcFolder draft) throws IOException;
    }

    private HomeFolders() {}

    /** File Install splits its list of folders at commas, and replaces variables in it. Neither can be escaped. */
    private static void checkPath(Path home) throws IOException {
        for (String reserved : List.of(",", "${")) {
            if (home.toAbsolutePath().toString().contains(reserved)) {
                throw new IOException("the path of a home can't contain '" + reserved + "': " + home.toAbsolutePath()
                        + ". Choose another folder with --home DIR");
            }
        }
    }

    /** Throws if the folder is a symbolic link whose target is missing. */
    static void checkLink(Path folder) throws IOException {
        if (Files.isSymbolicLink(folder) && Files.notExists(folder)) {
            throw new IOException(folder + " links to " + Files.readSymbolicLink(folder)
                    + ", which does not exist: mount its disk, or create that folder if the disk is new");
        }
    }

    /** Creates the missing folders that a container writes to. The permissions of existing folders are not changed. */
    public static void create(Path home) throws IOException {
        checkPath(home);
        Files.createDirectories(home.resolve("deploy"));
        boolean hasPermissions =
                home.getFileSystem().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] ownerOnly = hasPermissions
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                }
                : new FileAttribute<?>[0];
        for (String name : PRIVATE) {
            if (!Files.isDirectory(home.resolve(name))) {
                Files.createDirectories(home.resolve(name), ownerOnly);
            }
        }
    }

    /**
     * Makes a home ready for a start. A home without a configuration gets the distribution's, with an encrypted group.
     */
    public static void prepare(Path base, Path home) throws IOException {
        checkPath(home);
        for (String name : PRIVATE) {
            checkLink(home.resolve(name));
        }
        if (new EtcFolder(home).exists()) {
            new TrustedPaths(base).checkHome(home, "--home");
        } else {
            initialize(base, home, draft -> {
                if (GroupSecret.isLeftOpen(draft)) {
                    new GroupSecret(base, home).protect(draft);
                }
            });
            System.err.println("created " + home + " with the default configuration; see its etc folder");
        }
        try {
            if (Files.isSameFile(base, home) && !hasRun(home) && GroupSecret.isLeftOpen(new EtcFolder(home))) {
                protectDistribution(base);
            }
            create(home);
            for (String name : PRIVATE) {
                Path folder = home.resolve(name);
                // Check only the permissions for other users. A folder that is open just to its Unix group was set up
                // that way on purpose.
                boolean isOpen = ((int) Files.getAttribute(folder, "unix:mode") & 07) != 0;
                if (!Files.isWritable(folder)) {
                    throw new AccessDeniedException(folder.toString());
                } else if (isOpen || name.equals("run")) {
                    restrict(folder, isOpen);
                }
            }
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write to " + home + " (" + e.getMessage() + "): choose a home that you own with --home DIR",
                    e);
        }
    }

    private static boolean hasRun(Path home) {
        return Stream.of("log", "run", "cache").map(home::resolve).anyMatch(Files::exists);
    }

    /** Encrypts the group of a distribution that is its own home. The group's file is replaced in one step. */
    private static void protectDistribution(Path base) throws IOException {
        Path draft = Files.createTempDirectory(base, ".create");
        try {
            Path group = Path.of("etc", GroupSecret.GROUP + ".cfg");
            Files.createDirectory(draft.resolve("etc"));
            copy(base.resolve(group), draft.resolve(group));
            new GroupSecret(base, base).protect(new EtcFolder(draft));
            Files.move(draft.resolve(group), base.resolve(group), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            delete(draft);
        }
    }

    /**
     * Makes a folder accessible only to its owner. A failure is only reported, because a mounted volume may belong to
     * another user.
     */
    private static void restrict(Path folder, boolean wasOpen) {
        try {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
            if (wasOpen) {
                System.err.println(folder + " was open to all users; now only its owner can read it");
            }
        } catch (IOException e) {
            System.err.println("consort: cannot make " + folder + " private: " + e.getMessage());
        }
    }

    /**
     * Creates a home from the distribution's {@code etc}. Even if the process is interrupted, the home gets either the
     * whole configuration or none.
     */
    public static void initialize(Path base, Path home, Setup setup) throws IOException {
        checkPath(home);
        boolean isNew = !Files.exists(home);
        // The shutdown hook delays the exit on a signal until the draft folder has been removed.
        Semaphore done = new Semaphore(0);
        Runtime.getRuntime().addShutdownHook(new Thread(done::acquireUninterruptibly));
        try {
            new TrustedPaths(base).checkHome(Files.isDirectory(home) ? home : Files.createDirectories(home), "--home");
            Path draft = createDraft(home.resolve(".create"));
            try {
                if (new EtcFolder(home).exists()) {
                    throw new IOException(
                            home + " is already a home; edit the files in its etc folder to configure it");
                }
                copy(base.resolve("etc"), draft.resolve("etc"));
                setup.configure(new EtcFolder(draft));
                Files.move(draft.resolve("etc"), home.resolve("etc"));
            } finally {
                delete(draft);
            }
        } catch (FileSystemException e) {
            throw new IOException("cannot create a home in " + home + ": " + e, e);
        } finally {
            if (isNew) {
                // Delete the folder only if it is empty. Because of links and '..', the path may refer to a different
                // folder than it appears to.
                home.toFile().delete();
            }
            done.release();
        }
    }

    private static Path createDraft(Path draft) throws IOException {
        try {
            return Files.createDirectory(
                    draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    "another process is creating this home. If not, an earlier attempt was killed: delete " + draft, e);
        }
    }

    /**
     * Copies a folder recursively, following links and making each copy writable. The copy is then independent of the
     * distribution, which may be read-only and may contain links.
     */
    private static void copy(Path from, Path to) throws IOException {
        if (!Files.copy(from, to).toFile().setWritable(true)) {
            throw new AccessDeniedException(to.toString());
        }
        for (Path file : list(from)) {
            copy(file, to.resolve(file.getFileName()));
        }
    }

    /** Deletes a file, or a folder with its contents, if it exists. Does not follow links. */
    public static void delete(Path path) throws IOException {
        for (Path file : Files.isSymbolicLink(path) ? List.<Path>of() : list(path)) {
            delete(file);
        }
        Files.deleteIfExists(path);
    }

    /** The files in a folder, sorted; empty if it is not a folder. */
    public static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return files.sorted().toList();
        }
    }
}
