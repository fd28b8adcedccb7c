package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.consort.internal.FileTrees;

/** Packs and unpacks a file or a directory with its contents. Never follows a link. */
public final class CheckpointFiles {

    /** A ZIP file's directory is in memory while it is written or read. */
    private static final int MAX_FILES = 10_000;

    private static final int BUFFER_BYTES = 64 << 10;

    private CheckpointFiles() {}

    /** Writes an uncompressed ZIP file, and closes the stream. */
    static void pack(Path root, OutputStream out) throws IOException {
        try (Stream<Path> walk = Files.walk(root);
                ZipOutputStream zip = new UncompressedZip(out)) {
            List<Path> files = walk.limit(MAX_FILES + 1).toList();
            if (files.size() > MAX_FILES) {
                throw new IOException("it has more than " + MAX_FILES + " files: combine them with tar");
            }
            for (Path file : files) {
                String name = root.getFileName().resolve(root.relativize(file)).toString();
                if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    zip.putNextEntry(new ZipEntry(name + "/"));
                } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    zip.putNextEntry(new ZipEntry(name));
                    Files.copy(file, zip);
                } else {
                    throw new IOException("'" + name + "' is a link or a special file: use only files and directories");
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static final class UncompressedZip extends ZipOutputStream {

        UncompressedZip(OutputStream out) {
            super(out);
            setLevel(Deflater.NO_COMPRESSION);
            buf = new byte[BUFFER_BYTES];
        }
    }

    /**
     * Replaces the contents of a directory with what was packed, and returns its path.
     *
     * @throws ZipException if {@link #pack} can't have written the archive, for example because a path leaves the directory
     */
    static Path unpack(Path archive, Path directory) throws IOException {
        FileTrees.delete(directory);
        Files.createDirectories(directory);
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            if (zip.size() == 0 || zip.size() > MAX_FILES) {
                throw new ZipException("it has " + zip.size() + " files");
            }
            long leftBytes = Files.size(archive);
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = directory.resolve(entry.getName()).normalize();
                if (!file.startsWith(directory.normalize())) {
                    throw new ZipException("the path '" + entry.getName() + "' leaves its directory");
                } else if (entry.isDirectory()) {
                    Files.createDirectory(file);
                } else {
                    leftBytes -= extract(zip, entry, file, leftBytes);
                }
            }
        }
        return FileTrees.list(directory).get(0);
    }

    /** Returns the size of the file. The size that the entry claims may be forged. */
    private static long extract(ZipFile zip, ZipEntry entry, Path file, long limitBytes) throws IOException {
        try (InputStream in = zip.getInputStream(entry);
                OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long bytes = 0;
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                bytes += length;
                if (bytes > limitBytes) {
                    throw new ZipException("its files are larger than the archive");
                }
                out.write(buffer, 0, length);
            }
            return bytes;
        }
    }

    /** Describes a failure for operators. The message of a {@link FileSystemException} may be just a path. */
    public static String explain(Exception failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof FileSystemException ? failure.toString() : message;
    }
}
