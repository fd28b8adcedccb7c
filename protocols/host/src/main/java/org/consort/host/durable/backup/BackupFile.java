package org.consort.host.durable.backup;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.StreamFraming;
import org.consort.host.base.wire.TailCodec;
import org.consort.host.durable.storage.FileFormat;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.internal.Digests;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.UndeliveredTail;

/**
 * Writes and reads backup files. A backup begins with a line of text that identifies the format. These parts of
 * {@link StreamFraming} follow: the group's name, the {@link BackupLabel}, the snapshot, each later block or view, an
 * empty part, and the last indexes of the epochs that end after the snapshot. The file is then padded with zeros to a
 * multiple of 512 bytes, and ends with the SHA-256 of everything before. {@code etcdctl} requires this kind of ending.
 */
public final class BackupFile {
    private static final FileFormat FORMAT = new FileFormat("Consort backup 1\n");
    private static final int SECTOR_BYTES = 512;
    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int PART_LIMIT_BYTES = 1 << 24;

    private BackupFile() {}

    /**
     * Writes a backup of this state, and flushes the stream.
     *
     * @param now the time for the backup's label. It is ignored if the state comes from a backup, whose label is kept
     */
    public static void write(SavedState state, Instant now, OutputStream to) throws IOException {
        BackupLabel label = state.label().orElse(new BackupLabel(now, true, ""));
        write(
                state.group(),
                label,
                out -> state.snapshot().read(in -> in.transferTo(out)),
                state.tail(),
                state.epochEnds(),
                to);
    }

    /** Writes a backup that has no entries after its snapshot. */
    static void write(String group, BackupLabel label, SnapshotFile.Content snapshot, OutputStream to)
            throws IOException {
        write(group, label, snapshot, List.of(), List.of(), to);
    }

    /** Writes a backup from its parts, and flushes the stream. */
    public static void write(
            String group,
            BackupLabel label,
            SnapshotFile.Content snapshot,
            List<UndeliveredTail.Entry> tail,
            List<Long> epochEnds,
            OutputStream to)
            throws IOException {
        MessageDigest digest = Digests.sha256();
        AtomicLong length = new AtomicLong();
        OutputStream out = new BufferedOutputStream(
                new DigestOutputStream(to, digest) {
                    @Override
                    public void write(byte[] bytes, int offset, int count) throws IOException {
                        super.write(bytes, offset, count);
                        length.addAndGet(count);
                    }
                },
                BUFFER_BYTES);
        out.write(FORMAT.bytes());
        StreamFraming.write(out, group.getBytes(StandardCharsets.UTF_8));
        StreamFraming.write(out, label.write(new ByteWriter()).toBytes());
        OutputStream part = StreamFraming.to(out);
        snapshot.writeTo(part);
        part.close();
        for (UndeliveredTail.Entry entry : tail) {
            StreamFraming.write(out, TailCodec.write(new ByteWriter(), entry).toBytes());
        }
        StreamFraming.write(out, new byte[0]);
        StreamFraming.write(
                out, new ByteWriter().putList(epochEnds, ByteWriter::putLong).toBytes());
        out.flush();
        out.write(new byte[Math.floorMod(-length.get(), SECTOR_BYTES)]);
        out.flush();
        to.write(digest.digest());
        to.flush();
    }

    /**
     * Verifies a backup's checksum, and reads everything except the models' states.
     *
     * @throws IOException if the file is damaged, or is not a backup
     */
    public static SavedState read(Disk disk, String file) throws IOException {
        verify(disk, file);
        SavedState.Source snapshot = use -> {
            try (InputStream in = new BufferedInputStream(disk.open(file), BUFFER_BYTES)) {
                readGroup(in);
                readPart(in);
                use.read(StreamFraming.from(in));
            }
        };
        try (InputStream in = new BufferedInputStream(disk.open(file), BUFFER_BYTES)) {
            String group = readGroup(in);
            BackupLabel label = BackupLabel.read(ByteReader.of(readPart(in)));
            InputStream state = StreamFraming.from(in);
            GroupSnapshot.Head head = GroupSnapshot.readHead(state);
            StreamFraming.skip(state);
            List<UndeliveredTail.Entry> tail = new ArrayList<>();
            for (byte[] part = readPart(in); part.length > 0; part = readPart(in)) {
                tail.add(TailCodec.read(ByteReader.of(part)));
            }
            List<Long> epochEnds =
                    ByteReader.of(readPart(in)).getList(PART_LIMIT_BYTES / Long.BYTES, ByteReader::getCounter);
            return new SavedState(group, Optional.of(label), snapshot, head, tail, epochEnds, Long.MAX_VALUE);
        } catch (MalformedException e) {
            throw new IOException(
                    file + " can't be decoded: " + e.getMessage()
                            + ". If an earlier version wrote it, convert it with 'consort migrate'",
                    e);
        }
    }

    /** Reads the beginning of a backup, up to the name of its group. */
    public static String readGroup(InputStream in) throws IOException {
        in.skipNBytes(FORMAT.bytes().length);
        return new String(readPart(in), StandardCharsets.UTF_8);
    }

    private static byte[] readPart(InputStream in) throws IOException {
        return StreamFraming.from(in).readNBytes(PART_LIMIT_BYTES);
    }

    /** Checks the first line and the checksum of a backup. */
    public static void verify(Disk disk, String file) throws IOException {
        try (InputStream in = disk.open(file)) {
            byte[] piece = in.readNBytes(BUFFER_BYTES);
            if (!FORMAT.matches(file, piece)) {
                throw new IOException(
                        file
                                + " is not a Consort backup, or its beginning is damaged. To copy the keys of an etcd server, use 'etcdctl make-mirror'");
            }
            MessageDigest digest = Digests.sha256();
            while (piece.length == BUFFER_BYTES) {
                digest.update(piece);
                piece = in.readNBytes(BUFFER_BYTES);
            }
            // The digest starts at a sector boundary, so it never spans two pieces.
            int end = Math.max(0, piece.length - DIGEST_BYTES);
            digest.update(piece, 0, end);
            if (!Arrays.equals(digest.digest(), Arrays.copyOfRange(piece, end, piece.length))) {
                throw new IOException(
                        file + " is damaged or incomplete: its checksum does not match. Use another backup");
            }
        }
    }
}
