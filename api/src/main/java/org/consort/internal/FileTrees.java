package org.consort.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Operations on a directory and everything in it. */
public final class FileTrees {

    private FileTrees() {}

    /**
     * Deletes a file or a directory with its contents, if it exists. Does not follow symbolic links. Tolerates another
     * thread deleting the same files concurrently.
     */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isWritable(path) || !Files.isReadable(path) || !Files.isExecutable(path)) {
                path.toFile().setWritable(true);
                path.toFile().setReadable(true);
                path.toFile().setExecutable(true);
            }
            for (Path child : list(path)) {
                delete(child);
            }
        }
        Files.deleteIfExists(path);
    }

    /** Returns the entries of a directory, or an empty list if the directory does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
