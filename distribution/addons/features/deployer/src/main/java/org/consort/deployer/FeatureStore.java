package org.consort.deployer;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureSet;
import org.consort.internal.Digests;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.feature.FeatureCodec;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.feature.StoredFeatures;
import org.slf4j.Logger;

/**
 * The features of one group on disk: an index of the committed features, and their jars, named by SHA-256. Each file is
 * synced and then renamed, so a crash leaves the old or the new index. The folder is created by the first write.
 */
final class FeatureStore {

    private static final Logger LOG = PlainTextLogger.of(FeatureStore.class);
    private static final int FORMAT = 1;
    private static final int MAX_INDEX_BYTES = 128 << 20;

    private final Path folder;
    private final Path index;
    private final Path pending;
    private final Path temporary;

    FeatureStore(Path folder) {
        this.folder = folder;
        this.index = folder.resolve("index");
        this.pending = folder.resolve("index.pending");
        this.temporary = folder.resolve("write.tmp");
    }

    Path jar(BundleArtifact bundle) {
        return folder.resolve(bundle.sha256() + ".jar");
    }

    /** Reads the committed features with their jars, if their revision is greater than the given revision. */
    Optional<StoredFeatures> readAfter(long revision) throws IOException {
        FeatureSet set = committed();
        if (set.revision() <= revision) {
            return Optional.empty();
        }
        Map<String, ByteBuffer> jars = new HashMap<>();
        for (BundleArtifact bundle : set.bundles()) {
            if (!isIntact(jar(bundle), bundle)) {
                throw new IOException("the stored jar of bundle " + bundle.id() + " is missing or damaged: copy "
                        + jar(bundle) + " from another node. If no node has it, move the folder " + folder
                        + " away, and install all features again");
            } else if (!jars.containsKey(bundle.sha256())) {
                jars.put(bundle.sha256(), readOutsideHeap(bundle));
            }
        }
        return Optional.of(new StoredFeatures(set, jars, Instant.now()));
    }

    /** The group copies restored jars into its state, and the memory budget has no room for them twice. */
    private ByteBuffer readOutsideHeap(BundleArtifact bundle) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(bundle.sizeBytes());
        try (FileChannel file = FileChannel.open(jar(bundle))) {
            while (bytes.hasRemaining()) {
                if (file.read(bytes) < 0) {
                    throw new EOFException(jar(bundle) + " became shorter while it was read");
                }
            }
        }
        return bytes.flip().asReadOnlyBuffer();
    }

    /**
     * Stores the jars that are missing or damaged, and writes a pending index, so that {@link #commit} only has to
     * rename that file.
     */
    void prepare(FeatureTask task) throws IOException {
        for (BundleArtifact bundle : new LinkedHashSet<>(task.all().bundles())) {
            if (!isIntact(jar(bundle), bundle)) {
                store(bundle, task.jars());
            }
        }
        byte[] encoded = encode(task.all());
        boolean prepared = Files.exists(pending) && Arrays.equals(encoded, read(pending));
        if (!prepared && !committed().equals(task.all())) {
            write(new ByteArrayInputStream(encoded));
            rename(temporary, pending);
        }
    }

    /** Durably records the task's features as committed. Writes nothing if they are already committed. */
    void commit(FeatureTask task) throws IOException {
        prepare(task);
        FeatureSet before = committed();
        if (before.equals(task.all())) {
            return;
        } else if (before.revision() > task.all().revision()) {
            LOG.warn(
                    "the features {} of revision {} in {} are replaced by the group's features {} of revision {}:"
                            + " install them again if you need them",
                    before.features(),
                    before.revision(),
                    folder,
                    task.all().features(),
                    task.all().revision());
        }
        rename(pending, index);
    }

    /**
     * Deletes the jars that the given committed features do not contain, and the files that failed tasks have left
     * behind.
     */
    void retain(FeatureSet set) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        Set<Path> needed = set.bundles().stream().map(this::jar).collect(Collectors.toSet());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.{jar,pending,tmp}")) {
            for (Path file : files) {
                if (!needed.contains(file)) {
                    Files.delete(file);
                }
            }
        }
    }

    private FeatureSet committed() throws IOException {
        if (!Files.exists(index)) {
            return FeatureSet.EMPTY;
        }
        try {
            return decode(read(index));
        } catch (MalformedException e) {
            Path aside = folder.resolve("index.damaged");
            rename(index, aside);
            LOG.error(
                    "{} is damaged ({}), and was renamed to {}. This node gets the features from its group;"
                            + " if no other node has them, install them again",
                    index,
                    e.getMessage(),
                    aside.getFileName());
            return FeatureSet.EMPTY;
        }
    }

    private static byte[] encode(FeatureSet set) {
        ByteWriter body = new ByteWriter().putByte(FORMAT);
        FeatureCodec.write(body, set);
        byte[] bytes = body.toBytes();
        return new ByteWriter()
                .putInt(checksum(ByteBuffer.wrap(bytes)))
                .putRaw(bytes)
                .toBytes();
    }

    private FeatureSet decode(byte[] bytes) throws IOException {
        ByteReader in = ByteReader.of(bytes);
        in.check(in.getInt() == checksum(in.copy().getRestView()), "wrong checksum");
        int format = in.getByte();
        if (format != FORMAT) {
            throw new IOException(index + " has format 'features " + format
                    + "', but this version of Consort reads 'features " + FORMAT + "': use the version that wrote it");
        }
        FeatureSet set = FeatureCodec.read(in);
        in.atEnd();
        return set;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_INDEX_BYTES);
        }
    }

    private void store(BundleArtifact bundle, FeatureTask.JarSource source) throws IOException {
        if (Files.exists(jar(bundle))) {
            LOG.warn(
                    "{} is damaged, and is replaced by the group's copy of bundle {}: check the disk",
                    jar(bundle),
                    bundle.id());
        }
        try (InputStream in = source.open(bundle)) {
            write(in);
        }
        if (!isIntact(temporary, bundle)) {
            Files.delete(temporary);
            throw new IOException(
                    "the jar of bundle " + bundle.id() + " does not match its SHA-256: submit the feature again");
        }
        rename(temporary, jar(bundle));
    }

    private static boolean isIntact(Path file, BundleArtifact bundle) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) != bundle.sizeBytes()) {
            return false;
        }
        MessageDigest sha256 = Digests.sha256();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), sha256)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(sha256.digest()).equals(bundle.sha256());
    }

    /**
     * Writes the content to the temporary file. Only the file's owner has access, because configurations may contain
     * passwords.
     */
    private void write(InputStream content) throws IOException {
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(folder, permissions("rwx------"));
                sync(folder.resolve(".."));
                sync(folder.resolve("../.."));
            }
            Files.deleteIfExists(temporary);
            try (FileChannel file = FileChannel.open(
                    temporary,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    permissions("rw-------"))) {
                // Avoid FileChannel.transferFrom, which would swallow an error that occurs after the first bytes, such
                // as a full disk.
                content.transferTo(Channels.newOutputStream(file));
                file.force(true);
            }
        } catch (IOException e) {
            throw new IOException("can't write to " + folder + ": " + e + ". Check its free space and permissions", e);
        }
    }

    private void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(folder);
    }

    /** Syncs a directory to disk. Does nothing on non-POSIX file systems, where a directory cannot be opened. */
    private void sync(Path directory) throws IOException {
        if (isPosix()) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    private FileAttribute<?>[] permissions(String mode) {
        return isPosix()
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    private boolean isPosix() {
        return folder.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
