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
import org.consort.scheduler.archive.Tar;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archives on this member's disk. An archive gets its name only when it is complete and synced. If there is no
 * space for the last one of an attempt, it is a link to the job's directory, which is packed whenever it is read.
 * Thread-safe.
 */
public final class CheckpointStore {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointStore.class);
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

    /** An archive without a name. Closing deletes it, unless it has got one. Not thread-safe. */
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

        /** Throws unless the archive can be unpacked, has no foreign files, and is still within the limit then. */
        public void validate(long limitBytes) throws IOException, InterruptedException {
            // Without its end, tar would accept the first files of an archive.
            if (bytes() < END_BYTES
                    || !Arrays.equals(new byte[END_BYTES], read(file, bytes() - END_BYTES, END_BYTES))) {
                throw new IOException("it is not a complete, uncompressed tar archive");
            }
            requireSpace(bytes());
            JobDirectory trial = new JobDirectory(file.resolveSibling("trial-" + file.getFileName()));
            try {
                trial.restore(out -> Files.copy(file, out));
                // Holes and hard links take no space in an archive.
                if (Tar.inspect(trial.path()).checkedBytes() / 2 > Math.max(limitBytes, bytes() * 2)) {
                    throw new IOException("its files are far larger than the archive, and than the limit");
                }
            } finally {
                JobDirectory.remove(trial.path());
            }
        }

        /** Syncs it, and adds it to the store. */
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

    /** Deletes the incomplete archives of an earlier process. */
    public CheckpointStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        for (Path file : FileTrees.list(directory)) {
            if (file.toString().endsWith(PARTIAL)) {
                JobDirectory.remove(file);
            }
        }
    }

    /** Sets how much of the disk stays free, because the group's log may be on it too. */
    public void reserve(long bytes) {
        reserveBytes = bytes;
    }

    /** How much may be written to the file system of a directory; negative if the reserve is in use. */
    public long freeBytes(Path where) {
        return where.toFile().getUsableSpace() - reserveBytes;
    }

    /** How much of the disk stays free. */
    public long reserveBytes() {
        return reserveBytes;
    }

    /** How much may still be stored. */
    public long freeBytes() {
        return freeBytes(directory);
    }

    /**
     * Packs a directory, and gives up as soon as the condition no longer holds. The copy is neither digested nor synced
     * yet, so this is fast.
     *
     * @throws IOException also if it has foreign files
     */
    public Draft pack(JobDirectory source, BooleanSupplier isWanted) throws IOException, InterruptedException {
        return draft(Tar.inspect(source.path()).checkedBytes(), bytes -> isWanted.getAsBoolean(), out -> {
            try (InputStream in = Tar.pack(source.path())) {
                Tar.copy(in, out);
            }
        });
    }

    /**
     * Like {@link #pack}, but needs no space. The directory must stay as it is while this store {@linkplain #linked
     * links} to it.
     */
    public Draft link(JobDirectory source) throws IOException {
        Tar.inspect(source.path()).checkedBytes();
        return new Draft(Files.createSymbolicLink(directory.resolve(UUID.randomUUID() + PARTIAL), source.path()));
    }

    /** The archives that are links, including those that were set aside. */
    public List<ArchiveId> linked() throws IOException {
        return Stream.concat(FileTrees.list(directory).stream(), FileTrees.list(directory.resolve(ORPHANED)).stream())
                .filter(Files::isSymbolicLink)
                .flatMap(file -> ArchiveId.parse(file.getFileName().toString()).stream())
                .toList();
    }

    public boolean isLink(ArchiveId id) {
        return Files.isSymbolicLink(path(id));
    }

    /** Stores a copy. Keeps nothing if the content throws. */
    void add(ArchiveId id, long bytes, Content verified) throws IOException, InterruptedException {
        try (Draft draft = draft(bytes, written -> true, verified)) {
            draft.save(id);
        }
    }

    /**
     * Writes a file.
     *
     * @param mayGrow is asked about each new size. If it refuses, this throws {@link CancellationException}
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

    /** Throws unless so much may still be stored. */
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

    /** Whether this member has an intact copy. Deletes a damaged one. */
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

    /** Returns fewer bytes only at the end of the file. */
    byte[] read(ArchiveId id, long offset, int length) throws IOException {
        return isLink(id) ? links.read(path(id), offset, length) : read(path(id), offset, length);
    }

    /** Ends the reads that have not finished. */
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

    /** Moves an archive out of this store, and leaves it to the operator. */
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
