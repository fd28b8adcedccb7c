package org.consort.scheduler.checkpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consort.internal.Digests;
import org.consort.internal.FileTrees;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checkpoints on this member's disk, each in one archive. An archive gets its name only when it is complete and synced. Thread-safe. */
public final class CheckpointStore {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointStore.class);
    private static final String PARTIAL = ".partial";

    private final Path directory;
    private volatile long reserveBytes;

    /** Writes the bytes of an archive. */
    interface Content {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    /** Deletes the incomplete archives of an earlier process. */
    public CheckpointStore(Path directory) throws IOException {
        this.directory = directory;
        for (Path file : FileTrees.list(directory)) {
            if (file.toString().endsWith(PARTIAL)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Sets how much of the disk stays free, because the group's log may be on it too. */
    public void reserve(long bytes) {
        reserveBytes = bytes;
    }

    /** Stores a file or directory, under the id that the function returns for its digest. */
    public ArchiveId pack(Path checkpoint, Function<String, ArchiveId> id) throws IOException, InterruptedException {
        return write(Files.size(checkpoint), out -> CheckpointFiles.pack(checkpoint, out), id.andThen(Optional::of))
                .orElseThrow();
    }

    /** Stores a copy. Returns false, and keeps nothing, if its digest is wrong. */
    boolean add(ArchiveId id, long bytes, Content content) throws IOException, InterruptedException {
        return write(bytes, content, sha256 -> sha256.equals(id.sha256()) ? Optional.of(id) : Optional.empty())
                .isPresent();
    }

    private Optional<ArchiveId> write(long leastBytes, Content content, Function<String, Optional<ArchiveId>> naming)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        requireSpace(leastBytes);
        Path partial = Files.createTempFile(directory, "", PARTIAL);
        try {
            MessageDigest digest = Digests.sha256();
            try (OutputStream out = new DigestOutputStream(Files.newOutputStream(partial), digest) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    requireSpace(length);
                    super.write(bytes, offset, length);
                }
            }) {
                content.writeTo(out);
            }
            Optional<ArchiveId> id = naming.apply(HexFormat.of().formatHex(digest.digest()));
            if (id.isPresent()) {
                sync(partial);
                Files.move(partial, path(id.get()), StandardCopyOption.ATOMIC_MOVE);
                sync(directory);
                sync(directory.resolve(".."));
            }
            return id;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void requireSpace(long bytes) throws IOException {
        if (directory.toFile().getUsableSpace() - reserveBytes < bytes) {
            throw new IOException("the disk is full: free some space, or lower disk.reserve.bytes");
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /** Whether this member has an intact copy. Deletes a damaged one. */
    boolean verify(ArchiveId id) throws IOException {
        MessageDigest digest = Digests.sha256();
        try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
            Files.copy(path(id), out);
        } catch (NoSuchFileException e) {
            return false;
        }
        boolean isIntact = HexFormat.of().formatHex(digest.digest()).equals(id.sha256());
        if (!isIntact) {
            LOG.warn("job={} the checkpoint {} is damaged, and is deleted: check this disk", id.job(), path(id));
            delete(id);
        }
        return isIntact;
    }

    /** Returns fewer bytes only at the end of the file. */
    byte[] read(ArchiveId id, long offset, int length) throws IOException {
        try (FileChannel file = FileChannel.open(path(id))) {
            return Channels.newInputStream(file.position(offset)).readNBytes(length);
        }
    }

    /** See {@link FileTrees#unpack}. */
    public Path unpack(ArchiveId id, Path target) throws IOException {
        requireSpace(size(id));
        return CheckpointFiles.unpack(path(id), target);
    }

    public long size(ArchiveId id) throws IOException {
        return Files.size(path(id));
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
        Path target = Files.createDirectories(directory.resolve("orphaned")).resolve(id.fileName());
        Files.move(path(id), target, StandardCopyOption.ATOMIC_MOVE);
        LOG.warn(
                "job={} the group has no record of the checkpoint {}: use it as the input of a new job, or delete it",
                id.job(),
                target);
    }

    private Path path(ArchiveId id) {
        return directory.resolve(id.fileName());
    }
}
