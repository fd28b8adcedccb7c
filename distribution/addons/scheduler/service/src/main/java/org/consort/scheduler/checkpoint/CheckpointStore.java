package org.consort.scheduler.checkpoint;

import java.io.DataInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.consort.internal.Digests;
import org.consort.internal.FileTrees;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.archive.Tar;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores archives on this member's disk. An archive gets its final file name only when it is complete and synced. If
 * there is no space for the last archive of an attempt, the archive is stored as a symbolic link to the job's
 * directory, which is then packed whenever the archive is read. Thread-safe.
 */
public final class CheckpointStore {

    private static final Logger LOG = PlainTextLogger.of(CheckpointStore.class);
    private static final String PARTIAL = ".partial";
    private static final String ORPHANED = "orphaned";
    private static final int END_BYTES = 1024;

    private final Path directory;
    private final DirectoryReader links = new DirectoryReader();
    private volatile long reserveBytes;

    /** Writes the bytes of an archive. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    private record Measure(long bytes, String sha256) {}

    /**
     * An archive in a temporary file that has not been added to the store yet. Closing the draft deletes the file,
     * unless it has been saved. Not thread-safe.
     */
    public final class Draft implements AutoCloseable {

        private final Path file;
        private @Nullable Measure measure;

        private Draft(Path file) {
            this.file = file;
        }

        public long bytes() throws IOException {
            return Files.isSymbolicLink(file) ? measured().bytes() : Files.size(file);
        }

        public String sha256() throws IOException {
            return measured().sha256();
        }

        private Measure measured() throws IOException {
            if (measure == null) {
                measure = measure(file);
            }
            return measure;
        }

        /**
         * Throws unless the archive can be unpacked, contains no devices or links that point outside it, and does not
         * far exceed the size limit when it is unpacked.
         */
        public void validate(long limitBytes) throws IOException, InterruptedException {
            // Check for the end-of-archive marker, because tar would silently unpack the first files of a truncated
            // archive.
            if (bytes() < END_BYTES
                    || !Arrays.equals(new byte[END_BYTES], read(file, bytes() - END_BYTES, END_BYTES))) {
                throw new IOException("it is not a complete, uncompressed tar archive");
            }
            requireSpace(bytes());
            JobDirectory trial = new JobDirectory(file.resolveSibling("trial-" + file.getFileName()));
            try {
                trial.restore(out -> Files.copy(file, out));
                // The unpacked files can be far larger than the archive, because sparse files and hard links take
                // almost no space in an archive.
                if (Tar.inspect(trial.path()).checkedBytes() / 2 > Math.max(limitBytes, bytes() * 2)) {
                    throw new IOException("its files are far larger than the archive, and than the limit");
                }
            } finally {
                JobDirectory.remove(trial.path());
            }
        }

        /** Syncs the archive to disk, and adds it to the store under the given ID. */
        public void save(ArchiveId id) throws IOException {
            if (Files.isSymbolicLink(file)) {
                new JobDirectory(Files.readSymbolicLink(file)).sync();
            } else {
                sync(file);
            }
            Files.move(file, path(id), StandardCopyOption.ATOMIC_MOVE);
            sync(directory);
            sync(directory.resolve(".."));
        }

        @Override
        public void close() throws IOException {
            Files.deleteIfExists(file);
        }
    }

    /** Opens the store, and deletes the incomplete archives that an earlier process has left behind. */
    public CheckpointStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        for (Path file : FileTrees.list(directory)) {
            if (file.toString().endsWith(PARTIAL)) {
                JobDirectory.remove(file);
            }
        }
    }

    /**
     * Sets the reserve, which is the disk space that must stay free because the group's log may be on the same disk.
     */
    public void reserve(long bytes) {
        reserveBytes = bytes;
    }

    /**
     * Returns how many bytes may be written to the file system of a directory. The result is negative if less than the
     * reserve is free.
     */
    public long freeBytes(Path where) {
        return where.toFile().getUsableSpace() - reserveBytes;
    }

    /** Returns the disk space that must stay free. */
    public long reserveBytes() {
        return reserveBytes;
    }

    /** Returns how many more bytes may be stored. */
    public long freeBytes() {
        return freeBytes(directory);
    }

    /**
     * Packs a directory into a draft, and aborts as soon as {@code isWanted} returns false. The draft is neither hashed
     * nor synced yet, so this is fast.
     *
     * @throws IOException also if the directory contains a device, or a link that points outside it
     */
    public Draft pack(JobDirectory source, BooleanSupplier isWanted) throws IOException, InterruptedException {
        return draft(Tar.inspect(source.path()).checkedBytes(), bytes -> isWanted.getAsBoolean(), out -> {
            try (InputStream in = Tar.pack(source.path())) {
                Tar.copy(in, out);
            }
        });
    }

    /**
     * Like {@link #pack}, but creates only a symbolic link to the directory, and so needs no space. The directory must
     * not change while this store {@linkplain #linked links} to it.
     */
    public Draft link(JobDirectory source) throws IOException {
        Tar.inspect(source.path()).checkedBytes();
        return new Draft(Files.createSymbolicLink(directory.resolve(UUID.randomUUID() + PARTIAL), source.path()));
    }

    /** Returns the archives that are symbolic links to directories, including the archives that were set aside. */
    public List<ArchiveId> linked() throws IOException {
        return Stream.concat(FileTrees.list(directory).stream(), FileTrees.list(directory.resolve(ORPHANED)).stream())
                .filter(Files::isSymbolicLink)
                .flatMap(file -> ArchiveId.parse(file.getFileName().toString()).stream())
                .toList();
    }

    public boolean isLink(ArchiveId id) {
        return Files.isSymbolicLink(path(id));
    }

    /** Stores a copy of an archive. Stores nothing if writing the content throws an exception. */
    void add(ArchiveId id, long bytes, Content verified) throws IOException, InterruptedException {
        try (Draft draft = draft(bytes, written -> true, verified)) {
            draft.save(id);
        }
    }

    /**
     * Writes the content to a new draft.
     *
     * @param mayGrow is called with the new size before each write. If it returns false, this method throws
     *     {@link CancellationException}
     */
    public Draft draft(long leastBytes, LongPredicate mayGrow, Content content)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        requireSpace(leastBytes);
        Draft draft = new Draft(Files.createTempFile(directory, "", PARTIAL));
        try (OutputStream out = new FilterOutputStream(Files.newOutputStream(draft.file)) {
            private long written;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                written += length;
                if (!mayGrow.test(written)) {
                    throw new CancellationException();
                }
                requireSpace(length);
                out.write(bytes, offset, length);
            }
        }) {
            content.writeTo(out);
        } catch (IOException | InterruptedException | RuntimeException e) {
            draft.close();
            throw e;
        }
        return draft;
    }

    /** Throws unless the given number of bytes can still be stored. */
    public void requireSpace(long bytes) throws DiskFullException {
        if (freeBytes() < bytes) {
            throw new DiskFullException();
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static Measure measure(Path file) throws IOException {
        MessageDigest digest = Digests.sha256();
        try (InputStream in = Files.isDirectory(file) ? Tar.packReproducibly(file) : Files.newInputStream(file)) {
            long bytes = Tar.copy(in, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return new Measure(bytes, HexFormat.of().formatHex(digest.digest()));
        }
    }

    /**
     * Returns true if this member has an intact copy of the archive. A damaged copy is deleted or, if it is a link, set
     * aside.
     */
    boolean verify(ArchiveId id) throws IOException {
        try {
            if (measure(path(id)).sha256().equals(id.sha256())) {
                return true;
            }
        } catch (NoSuchFileException e) {
            return false;
        }
        if (isLink(id)) {
            LOG.warn(
                    "job={} somebody has changed its directory, which is left to you: see {}", id.job(), moveAside(id));
            return false;
        }
        LOG.warn("job={} the archive {} is damaged, and is deleted: check this disk", id.job(), path(id));
        delete(id);
        return false;
    }

    /** Reads part of an archive. Returns fewer than {@code length} bytes only at the end of the archive. */
    byte[] read(ArchiveId id, long offset, int length) throws IOException {
        return isLink(id) ? links.read(path(id), offset, length) : read(path(id), offset, length);
    }

    /** Stops the {@code tar} processes of unfinished reads from linked directories. */
    void endReads() throws IOException {
        links.trim(0);
    }

    private static byte[] read(Path archive, long offset, int length) throws IOException {
        try (FileChannel file = FileChannel.open(archive)) {
            byte[] bytes = new byte[(int) Math.max(0, Math.min(length, file.size() - offset))];
            new DataInputStream(Channels.newInputStream(file.position(offset))).readFully(bytes);
            return bytes;
        }
    }

    public boolean contains(ArchiveId id) {
        return Files.exists(path(id));
    }

    public List<ArchiveId> list() throws IOException {
        return FileTrees.list(directory).stream()
                .flatMap(file -> ArchiveId.parse(file.getFileName().toString()).stream())
                .toList();
    }

    public void delete(ArchiveId id) throws IOException {
        Files.deleteIfExists(path(id));
    }

    /**
     * Moves an archive out of this store into the folder for orphaned archives, where the operator must deal with it.
     */
    public void setAside(ArchiveId id) throws IOException {
        LOG.warn(
                "job={} the group has no record of the archive {}: unpack it with tar, or delete it",
                id.job(),
                moveAside(id));
    }

    private Path moveAside(ArchiveId id) throws IOException {
        Path target = Files.createDirectories(directory.resolve(ORPHANED)).resolve(id.fileName());
        return Files.move(path(id), target, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path path(ArchiveId id) {
        return directory.resolve(id.fileName());
    }
}
