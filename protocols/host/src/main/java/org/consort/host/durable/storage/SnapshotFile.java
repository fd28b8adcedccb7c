package org.consort.host.durable.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.consort.host.base.runtime.Disk;

/**
 * Writes and reads the file that holds a snapshot of a group's state: {@code magic 8}, the content, {@code length 8 |
 * crc 4}. The file gets its final name only when it is completely stable.
 */
public final class SnapshotFile {

    private static final FileFormat FORMAT = new FileFormat("CNSTSNP2");
    private static final int HEADER_BYTES = Long.BYTES;
    private static final int TRAILER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;

    /**
     * A snapshot is synced each time this many bytes were written. An fsync of the log may have to wait for all
     * unsynced data on its disk, and would otherwise seem overdue.
     */
    static final int SYNC_BYTES = 8 << 20;

    /** Supplies the content of a snapshot. */
    public interface Content {
        /** Writes the whole content. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Consumes the content of a snapshot. */
    public interface Use<T> {
        /** Reads as much of the content as it needs, and returns the result. */
        T read(InputStream in) throws IOException;
    }

    private final Disk disk;
    private final LogFileName name;

    /** Refers to the snapshot file of the given generation of an epoch log. */
    public SnapshotFile(Disk disk, long epochLog, long generation) {
        this.disk = disk;
        this.name = new LogFileName(epochLog, generation, 0);
    }

    /** Returns the number of the epoch log that this snapshot belongs to. */
    public long epochLog() {
        return name.epochLog();
    }

    /** Returns the first generation of the records that follow this snapshot. */
    public long generation() {
        return name.generation();
    }

    /**
     * Writes the snapshot under a temporary name.
     *
     * @return its length in bytes
     */
    public long write(Content content) throws IOException {
        String file = name.unfinished();
        disk.delete(file);
        try (Disk.Appender appender = disk.create(file)) {
            Out out = new Out(appender);
            out.write(FORMAT.bytes());
            content.writeTo(out);
            out.end();
            appender.force();
            return out.total;
        } catch (IOException | RuntimeException e) {
            try {
                disk.delete(file);
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** Renames the file to its final name. From now on, recovery begins with it. */
    public void publish() throws IOException {
        disk.rename(name.unfinished(), name.text());
        disk.forceNames();
        LogFiles.mark(disk);
    }

    /**
     * Verifies a snapshot file, and passes its content to the given function.
     *
     * @throws CorruptLogException if it is corrupt
     */
    public static <T> T read(Disk disk, String file, Use<T> use) throws IOException {
        return check(disk, file).read(use);
    }

    /** A snapshot file whose checksum was verified, with the length of its content in bytes. */
    public record Checked(Disk disk, String file, long bytes) {
        public <T> T read(Use<T> use) throws IOException {
            try (InputStream in = disk.open(file)) {
                in.skipNBytes(HEADER_BYTES);
                return use.read(new Limited(in, bytes));
            }
        }
    }

    /** Reads a whole snapshot file to verify its format and its checksum. */
    public static Checked check(Disk disk, String file) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] held = new byte[0];
        long total = 0;
        try (InputStream in = disk.open(file)) {
            byte[] piece = in.readNBytes(BUFFER_BYTES);
            // The format is checked first, because another version of the format may compute its checksum differently.
            if (!FORMAT.matches(file, piece)) {
                throw new CorruptLogException(disk, file, 0, "the snapshot's header is invalid");
            }
            while (piece.length > 0) {
                byte[] both = new byte[held.length + piece.length];
                System.arraycopy(held, 0, both, 0, held.length);
                System.arraycopy(piece, 0, both, held.length, piece.length);
                int keep = Math.min(TRAILER_BYTES, both.length);
                crc.update(both, 0, both.length - keep);
                total += both.length - keep;
                held = java.util.Arrays.copyOfRange(both, both.length - keep, both.length);
                piece = in.readNBytes(BUFFER_BYTES);
            }
        }
        ByteBuffer trailer = ByteBuffer.wrap(held).order(ByteOrder.LITTLE_ENDIAN);
        if (held.length < TRAILER_BYTES
                || total < HEADER_BYTES
                || trailer.getLong(0) != total
                || trailer.getInt(Long.BYTES) != (int) crc.getValue()) {
            throw new CorruptLogException(
                    disk, file, 0, "the snapshot's checksum does not match its " + total + " bytes");
        }
        return new Checked(disk, file, total - HEADER_BYTES);
    }

    /** Buffers bytes, counts them, and computes their checksum. */
    private static final class Out extends OutputStream {
        private final Disk.Appender appender;
        private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        private final CRC32C crc = new CRC32C();
        private long total;
        private long unsyncedBytes;

        Out(Disk.Appender appender) {
            this.appender = appender;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            crc.update(from, offset, length);
            total += length;
            for (int at = 0; at < length; ) {
                if (!buffer.hasRemaining()) {
                    drain();
                }
                int some = Math.min(buffer.remaining(), length - at);
                buffer.put(from, offset + at, some);
                at += some;
            }
        }

        void end() throws IOException {
            drain();
            buffer.putLong(total).putInt((int) crc.getValue());
            drain();
        }

        private void drain() throws IOException {
            unsyncedBytes += buffer.position();
            appender.write(buffer.flip());
            buffer.clear();
            if (unsyncedBytes >= SYNC_BYTES) {
                unsyncedBytes = 0;
                appender.force();
            }
        }
    }

    /** A stream that ends at the end of the snapshot's content, before the trailer. */
    private static final class Limited extends InputStream {
        private final InputStream in;
        private long left;

        Limited(InputStream in, long left) {
            this.in = in;
            this.left = left;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int some = left == 0 ? -1 : in.read(into, offset, (int) Math.min(length, left));
            left -= Math.max(0, some);
            return some;
        }
    }
}
