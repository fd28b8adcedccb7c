package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.internal.FileTrees;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.archive.Tar;
import org.jspecify.annotations.Nullable;

/**
 * A job's own directory on this member. It tells when the command has written a checkpoint. It never changes a file
 * while the command runs.
 */
public record JobDirectory(Path path) {

    /** A file is taken as changed if any of these has. */
    private record Version(
            FileTime modified, long bytes, @Nullable Object inode) {}

    /**
     * What matches a job's pattern at one moment.
     *
     * @param directory one that matches, although only files count
     */
    public record Matches(Map<Path, Version> files, Optional<Path> directory) {

        /** Nothing matches. */
        public static final Matches NONE = new Matches(Map.of(), Optional.empty());

        /** File times are coarse. Within one tick, {@code restart.10} is newer than {@code restart.9}. */
        private static final Comparator<Map.Entry<Path, Version>> AGE = Comparator.comparing(
                        (Map.Entry<Path, Version> file) -> file.getValue().modified())
                .thenComparingInt(file -> file.getKey().toString().length())
                .thenComparing(Map.Entry::getKey);

        /** The newest file that was written since then. */
        public Optional<Path> newestSince(Matches before) {
            return files.entrySet().stream()
                    .filter(file -> !file.getValue().equals(before.files.get(file.getKey())))
                    .max(AGE)
                    .map(Map.Entry::getKey);
        }
    }

    /** Looks only as deep as the pattern can match. The paths of the result are relative. */
    public Matches find(CheckpointPolicy policy) throws IOException {
        PathMatcher pattern = policy.matcher();
        int depth = policy.pattern().contains("**")
                ? Integer.MAX_VALUE
                : policy.pattern().split("/", -1).length;
        Map<Path, Version> files = new HashMap<>();
        List<Path> directories = new ArrayList<>();
        Files.walkFileTree(path, Set.of(), depth, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes found) {
                Path name = path.relativize(file);
                if (found.isRegularFile() && pattern.matches(name)) {
                    files.put(name, new Version(found.lastModifiedTime(), found.size(), found.fileKey()));
                } else if (found.isDirectory() && pattern.matches(name)) {
                    directories.add(name);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                return failure instanceof NoSuchFileException
                        ? FileVisitResult.CONTINUE
                        : super.visitFileFailed(file, failure);
            }
        });
        return new Matches(files, directories.stream().min(Comparator.naturalOrder()));
    }

    /** Replaces the contents by those of an archive. */
    public void restore(CheckpointStore.Content archive) throws IOException, InterruptedException {
        remove(path);
        try (OutputStream out = Tar.unpack(Files.createDirectories(path))) {
            archive.writeTo(out);
        }
        // The archive has the permissions of the submitter's directory.
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }

    /** Forces its files to the disk. */
    void sync() throws IOException {
        if (!run(path, "sync", "-f")) {
            throw new IOException(path + " can't be synced: check its disk");
        }
    }

    public boolean isEmpty() throws IOException {
        return (Files.isReadable(path) || !Files.exists(path))
                && FileTrees.list(path).isEmpty();
    }

    /**
     * After the command's end, repairs what would keep the directory from being packed, or from being used elsewhere.
     * Returns the files that it has deleted for that.
     */
    public List<Path> tidy() throws IOException {
        // A failure shows in the next step.
        run(path, "chmod", "-R", "u+rX");
        List<Path> links;
        try (Stream<Path> found =
                Files.find(path, Integer.MAX_VALUE, (file, attributes) -> attributes.isSymbolicLink())) {
            links = found.toList();
        }
        for (Path link : links) {
            Path target = Files.readSymbolicLink(link);
            Path inside =
                    target.startsWith(Tar.JOB_DIRECTORY) ? path.resolve(Tar.JOB_DIRECTORY.relativize(target)) : target;
            if (inside.startsWith(path)) {
                Path relative = Objects.requireNonNull(link.getParent()).relativize(inside);
                unlink(link);
                Files.createSymbolicLink(link, relative.toString().isEmpty() ? Path.of(".") : relative);
            }
        }
        List<Path> foreign = Tar.inspect(path).foreign();
        for (Path name : foreign) {
            unlink(path.resolve(name));
        }
        return foreign;
    }

    private static void unlink(Path file) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file.resolveSibling("."));
        permissions.add(PosixFilePermission.OWNER_WRITE);
        Files.setPosixFilePermissions(file.resolveSibling("."), permissions);
        Files.delete(file);
    }

    /**
     * Deletes whatever a job has made, and returns whether that has worked. Unlike Java's methods, {@code rm} can't be
     * led elsewhere by a directory that is swapped for a link, and handles trees of any depth.
     */
    public static boolean remove(Path tree) throws IOException {
        if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS) || run(tree, "rm", "-rf")) {
            return true;
        }
        run(tree, "chmod", "-R", "u+rwX");
        return run(tree, "rm", "-rf");
    }

    private static boolean run(Path file, String... program) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(program).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.command().add(file.toAbsolutePath().toString());
        try {
            return builder.start().waitFor() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(program[0] + " was interrupted");
        }
    }

    /** Describes a failure for operators. The message of a {@link FileSystemException} may be just a path. */
    public static String explain(Exception failure) {
        if (failure instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
            return explain(unchecked.getCause());
        } else if (failure instanceof FileSystemException known) {
            String reason = known instanceof AccessDeniedException
                    ? "Permission denied"
                    : known.getClass().getSimpleName();
            return String.valueOf(known.getFile()).replaceFirst("(?s)^.+(.{100})$", "...$1") + ": "
                    + Objects.requireNonNullElse(known.getReason(), reason);
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }
}
