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
 * A job's private directory on this member. This class detects when the command has written a checkpoint. It never
 * changes a file while the command runs.
 */
public record JobDirectory(Path path) {

    /**
     * The attributes of a file that are compared to detect a change. The file counts as changed if any of them differs.
     */
    private record Version(
            FileTime modified, long bytes, @Nullable Object inode) {}

    /**
     * The files that match a job's checkpoint pattern at one point in time.
     *
     * @param directory a directory that matches the pattern, if there is one. Only regular files count as checkpoints
     */
    public record Matches(Map<Path, Version> files, Optional<Path> directory) {

        /** The result when no file or directory matches the checkpoint pattern. */
        public static final Matches NONE = new Matches(Map.of(), Optional.empty());

        /**
         * Orders files from oldest to newest. Modification times are coarse, so ties are broken by name, such that
         * {@code restart.10} is newer than {@code restart.9}.
         */
        private static final Comparator<Map.Entry<Path, Version>> AGE = Comparator.comparing(
                        (Map.Entry<Path, Version> file) -> file.getValue().modified())
                .thenComparingInt(file -> file.getKey().toString().length())
                .thenComparing(Map.Entry::getKey);

        /** Returns the newest file that was created or changed since the earlier matches were taken. */
        public Optional<Path> newestSince(Matches before) {
            return files.entrySet().stream()
                    .filter(file -> !file.getValue().equals(before.files.get(file.getKey())))
                    .max(AGE)
                    .map(Map.Entry::getKey);
        }
    }

    /**
     * Finds the files that match the policy's pattern. Searches only as deep as the pattern can match. The paths in the
     * result are relative to this directory.
     */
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

    /** Replaces the contents of this directory with the contents of an archive. */
    public void restore(CheckpointStore.Content archive) throws IOException, InterruptedException {
        remove(path);
        try (OutputStream out = Tar.unpack(Files.createDirectories(path))) {
            archive.writeTo(out);
        }
        // Reset the permissions, because tar has applied the permissions of the submitter's directory.
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }

    /** Syncs the directory's files to disk. */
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
     * Prepares the directory for packing and for use on another machine, after the command has ended. It makes all
     * files readable, makes absolute links within the directory relative, and deletes devices and links that point
     * outside. Returns the deleted files.
     */
    public List<Path> tidy() throws IOException {
        // The result is ignored, because a failure shows up in the next step.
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
     * Deletes a directory tree that a job has created, and returns true on success. It runs {@code rm}, which handles
     * trees of any depth and, unlike Java's methods, cannot be redirected to other files by replacing a directory with
     * a link.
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
