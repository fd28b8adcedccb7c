package org.consort.launcher.cli;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.HomeFolders;

/**
 * Installs a new version of the distribution, and can undo the installation until this object is closed. If there is a
 * symbolic link to the distribution, the new version gets a folder next to the old one, and the link is switched.
 * Otherwise the files are replaced in place. The old files are never deleted, because the operator may have added some.
 * After such a replacement, this process can use only the jars that it had already opened.
 */
final class Installation implements Closeable {

    private static final String LAUNCHER = "lib/consort-launcher.jar";
    private static final String OLD_PREFIX = "replaced-";
    private static final Set<String> KEPT = Set.of("etc", "deploy", "data", "log", "run", "cache", "secrets");

    /**
     * The files and folders that an upgrade replaces. Anything else is kept, because it may belong to the operator, as
     * a key store does.
     */
    private static final Set<String> REPLACED = Set.of(
            "bin", "bundles", "lib", "webconsole", "demo", "examples", "deployment", "docs", "CHANGELOG.md", "LICENSE");

    private final Path base;
    private final Optional<Path> link;
    private final Path work;
    private final Path next;
    private final Path old;
    private final Deque<List<Path>> moves = new ArrayDeque<>();

    /**
     * Prepares a work folder for the installation. Throws if the current user cannot install a version, if an earlier
     * upgrade did not finish, or if the installation would move a node's data.
     */
    Installation(Path base, Optional<Path> link) throws IOException {
        this.base = base;
        this.link = link;
        this.work = link.isPresent() ? base.resolveSibling(".upgrade-" + base.getFileName()) : base.resolve(".upgrade");
        this.next = work.resolve("new");
        this.old = work.resolve("old");
        for (Path folder : List.of(
                work.resolve("..").normalize(), link.map(Path::getParent).orElse(base.resolve("lib")))) {
            if (!Files.isWritable(folder)) {
                throw new IOException("cannot write to " + folder + ": upgrade as its owner, or as root");
            }
        }
        if (!HomeFolders.list(old).isEmpty()) {
            throw new IOException("an earlier upgrade did not finish, and " + old
                    + " contains the previous version: move its files back if you need them, then delete " + work);
        }
        if (link.isEmpty()) {
            refuseToMoveData(base);
        }
        HomeFolders.delete(work);
        Files.createDirectory(work, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private static void refuseToMoveData(Path base) throws IOException {
        for (Path part : HomeFolders.list(base)) {
            if (REPLACED.contains(part.getFileName().toString())) {
                Optional<Path> data = findData(part);
                if (data.isPresent()) {
                    throw new IOException("an upgrade would take " + data.get() + " away from its node: move it out of "
                            + part + ", after you have stopped any node that uses it");
                }
            }
        }
    }

    /** Finds a home, or the folder of a group in a data directory, anywhere below the given folder. */
    static Optional<Path> findData(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.skip(1)
                    .filter(Files::isDirectory)
                    .filter(path -> new EtcFolder(path).exists()
                            || String.valueOf(path.getFileName()).startsWith("log-"))
                    .findFirst();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot check " + folder + " for a node's data: " + e.getCause(), e);
        }
    }

    /** Unpacks an archive or copies a folder, without changing the installed version. */
    void unpack(Path source) throws IOException, InterruptedException {
        Files.createDirectory(next);
        if (!Files.isDirectory(source)) {
            execute(
                    "cannot unpack " + source,
                    "tar",
                    "--no-same-owner",
                    "-xf",
                    source,
                    "-C",
                    next,
                    "--strip-components",
                    1);
        } else if (Files.isSameFile(source, base)) {
            throw new IOException(source + " is the installed version: name the archive or the folder of the new one");
        } else if (link.isPresent() && Files.exists(source.resolve("data"))) {
            throw new IOException(
                    source + " is the home of a container, whose files must stay private: upgrade with the archive");
        } else {
            execute("cannot copy " + source, "cp", "-R", source + "/.", next);
        }
        execute("cannot make " + next + " writable", "chmod", "-R", "u+w,o-w", next);
        if (!Files.isReadable(next.resolve(LAUNCHER)) || !Files.isDirectory(next.resolve("bundles"))) {
            throw new IOException(source + " does not contain a Consort distribution");
        }
        setOwnerAndPermissions();
    }

    /**
     * Sets the owner and permissions of the new version, regardless of the current user's umask, so that every user who
     * could run and upgrade the old version still can.
     */
    private void setOwnerAndPermissions() throws IOException, InterruptedException {
        boolean mayHavePrivateFiles = Files.exists(next.resolve("data"));
        for (Path part : HomeFolders.list(next)) {
            if (!mayHavePrivateFiles || REPLACED.contains(part.getFileName().toString())) {
                execute("cannot make " + part + " readable", "chmod", "-R", "a+rX", part);
            }
        }
        setLikeBase(next, "-Rh");
    }

    private void setLikeBase(Path folder, String chownOptions) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(folder, Files.getPosixFilePermissions(base));
        if (Files.getAttribute(folder, "unix:uid").equals(0)) {
            String owner = Files.getAttribute(base, "unix:uid") + ":" + Files.getAttribute(base, "unix:gid");
            execute("cannot change the owner of " + folder, "chown", chownOptions, owner, folder);
        }
    }

    /** Replaces the old version with the unpacked version. Returns the folder of the new version. */
    Path install() throws IOException, InterruptedException {
        if (link.isPresent()) {
            Path folder = unused(base.resolveSibling("consort-" + versionOf(next)));
            move(next, folder);
            switchLink(link.get(), folder);
            return folder;
        }
        setLikeBase(Files.createDirectory(old), "-h");
        for (Path part : HomeFolders.list(next)) {
            String name = part.getFileName().toString();
            Path installed = base.resolve(name);
            if (REPLACED.contains(name) && Files.exists(installed)) {
                move(installed, old.resolve(name));
            }
            if (!KEPT.contains(name)
                    && !name.startsWith(".")
                    && !name.startsWith(OLD_PREFIX)
                    && !Files.exists(installed)) {
                move(part, installed);
            }
        }
        return base;
    }

    private static String versionOf(Path distribution) throws IOException {
        try (JarFile launcher = new JarFile(distribution.resolve(LAUNCHER).toFile())) {
            return Optional.ofNullable(launcher.getManifest())
                    .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION))
                    .filter(version -> version.matches("[\\w.+-]{1,64}"))
                    .orElseThrow(() -> new IOException(launcher.getName() + " has no valid version"));
        }
    }

    private static Path unused(Path wanted) {
        Path folder = wanted;
        for (int number = 2; Files.exists(folder, LinkOption.NOFOLLOW_LINKS); number++) {
            folder = wanted.resolveSibling(wanted.getFileName() + "_" + number);
        }
        return folder;
    }

    /**
     * Switches the link atomically. The link is never missing, so a service manager may start the node at any moment.
     */
    private static void switchLink(Path link, Path target) throws IOException {
        Path draft = link.resolveSibling("." + link.getFileName() + ".new");
        Files.deleteIfExists(draft);
        Files.createSymbolicLink(
                draft, link.resolve("..").normalize().toRealPath().relativize(target));
        Files.move(draft, link, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Restores the old version, even if the installation has only partly completed. */
    void undo() throws IOException, InterruptedException {
        if (link.isPresent()) {
            switchLink(link.get(), base);
        }
        for (List<Path> move : moves) {
            execute("cannot move " + move.get(1), "mv", move.get(1), move.get(0));
        }
    }

    /** Ends the installation, and returns the folder that has the files of the old version. */
    Path commit() throws IOException {
        return link.isPresent() ? base : Files.move(old, unused(base.resolve(OLD_PREFIX + versionOf(old))));
    }

    @Override
    public void close() throws IOException {
        if (HomeFolders.list(old).isEmpty()) {
            HomeFolders.delete(work);
        }
    }

    /**
     * Moves a file or folder with {@code mv}, because Java cannot move a folder out of a lower layer of an overlay file
     * system.
     */
    private void move(Path from, Path to) throws IOException, InterruptedException {
        execute("cannot move " + from, "mv", from, to);
        moves.push(List.of(from, to));
    }

    private static void execute(String failure, Object... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Stream.of(command).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    failure + ": " + output.strip().lines().findFirst().orElse(""));
        }
    }
}
