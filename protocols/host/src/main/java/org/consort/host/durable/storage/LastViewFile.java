package org.consort.host.durable.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.LastView;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last view of this node's member, on disk. Each change is appended to a file as {@code length 4 | crc 4 |
 * }{@link LastView}, and the last one counts. It is written twice: if one copy is damaged, the other one counts; if
 * both are invalid, the change was never stable. Each incarnation begins another file, and so does a file that has
 * grown too long. Storage executor.
 */
public final class LastViewFile {

    private static final Logger LOG = LoggerFactory.getLogger(LastViewFile.class);
    private static final String PREFIX = "view-";
    /**
     * An empty file, which needs no space. It exists while the last view would keep this node from bootstrapping the
     * group, and so shows that a view is missing.
     */
    private static final String MARK = "has-view";

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int LIMIT_BYTES = 1 << 20;

    private final Disk disk;
    private Disk.@Nullable Appender file;
    private int length;
    private boolean written;
    private Optional<Boolean> isMarked = Optional.empty();

    /** Nothing is written yet. */
    public LastViewFile(Disk disk) {
        this.disk = disk;
    }

    /**
     * The last view that an earlier incarnation or process has written here.
     *
     * @throws IOException if there was one that can't be read any more, or that could not be written
     */
    public static Optional<LastView> read(Disk disk) throws IOException {
        List<String> files = names(disk);
        Optional<LastView> last = Optional.empty();
        for (int i = files.size() - 1; i >= 0 && last.isEmpty(); i--) {
            byte[] content;
            try (InputStream in = disk.open(files.get(i))) {
                content = in.readNBytes(2 * LIMIT_BYTES);
            }
            last = last(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN));
            if (last.isEmpty() && isWhole(content)) {
                throw new IOException(files.get(i) + " is damaged");
            }
        }
        if (last.isEmpty() && disk.names().contains(MARK)) {
            throw new IOException("it could not be written, or was deleted");
        }
        return last;
    }

    /**
     * Whether the first record was written to its end, both times. If the power failed before that, nobody has relied
     * on it.
     */
    private static boolean isWhole(byte[] content) {
        ByteBuffer from = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        long size = content.length < HEADER_BYTES ? 0 : from.getInt(0);
        long second = HEADER_BYTES + size;
        return size > 0 && content.length >= 2 * second && from.getInt((int) second) == size;
    }

    private static Optional<LastView> last(ByteBuffer from) {
        Optional<LastView> last = Optional.empty();
        while (from.remaining() >= HEADER_BYTES) {
            Optional<LastView> next = next(from);
            if (next.isPresent()) {
                last = next;
            } else {
                // Something is damaged here. The second copy is further on.
                from.get();
            }
        }
        return last;
    }

    /** Reads the record that begins here, if it is valid. */
    private static Optional<LastView> next(ByteBuffer from) {
        int at = from.position();
        int size = from.getInt(at);
        if (size < 0 || size > from.remaining() - HEADER_BYTES) {
            return Optional.empty();
        }
        byte[] body = new byte[size];
        from.get(at + HEADER_BYTES, body);
        if (size == 0 || from.getInt(at + Integer.BYTES) != checksum(body)) {
            return Optional.empty();
        }
        try {
            LastView read = LastView.read(ByteReader.of(body));
            from.position(at + HEADER_BYTES + size);
            return Optional.of(read);
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static List<String> names(Disk disk) throws IOException {
        return disk.names().stream().filter(name -> name.startsWith(PREFIX)).toList();
    }

    private static int checksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return (int) crc.getValue();
    }

    /** Writes another last view. It is stable when this returns. After an exception, {@link #discard} has to follow. */
    public void write(LastView last) throws IOException {
        boolean hasOthers = !last.others().isEmpty();
        try {
            append(last);
        } catch (IOException e) {
            // The earlier views are out of date. On a full disk, the mark and this view take their space.
            mark(hasOthers);
            discard();
            mark(hasOthers);
            append(last);
        }
        mark(hasOthers);
    }

    /** A failure is no reason to discard a view. The next call tries again. */
    private void mark(boolean wanted) {
        if (isMarked.equals(Optional.of(wanted))) {
            return;
        }
        try {
            if (disk.names().contains(MARK) != wanted) {
                if (wanted) {
                    disk.create(MARK).close();
                } else {
                    disk.delete(MARK);
                }
                disk.forceNames();
            }
            isMarked = Optional.of(wanted);
        } catch (IOException e) {
            LOG.debug("{} in {} can't be changed", MARK, disk.where(), e);
        }
    }

    private void append(LastView last) throws IOException {
        byte[] body = last.write(new ByteWriter()).toBytes();
        ByteBuffer record =
                ByteBuffer.allocate(2 * (HEADER_BYTES + body.length)).order(ByteOrder.LITTLE_ENDIAN);
        record.putInt(body.length).putInt(checksum(body)).put(body);
        record.putInt(body.length).putInt(checksum(body)).put(body).flip();
        boolean begins = file == null || length > LIMIT_BYTES;
        List<String> before = begins ? names(disk) : List.of();
        if (begins) {
            close();
            long number = before.isEmpty() ? 0 : number(before.get(before.size() - 1)) + 1;
            file = disk.create(PREFIX + String.format("%016x", number));
            length = 0;
        }
        Disk.Appender to = file;
        if (to == null) {
            throw new IOException("no file");
        }
        length += record.remaining();
        written = true;
        to.write(record);
        to.force();
        if (begins) {
            disk.forceNames();
            for (String old : before) {
                disk.delete(old);
            }
        }
    }

    private static long number(String name) {
        try {
            return Long.parseLong(name.substring(PREFIX.length()), 16);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Whether something was written here, so that what is on disk is about the present incarnation. */
    public boolean hasWritten() {
        return written;
    }

    /** Deletes everything, as if this node had never been in the group. */
    public void delete() throws IOException {
        mark(false);
        discard();
    }

    /**
     * Deletes the views that were written, so that nobody relies on them. {@link #read} reports that they are missing.
     */
    public void discard() throws IOException {
        close();
        List<String> all = names(disk);
        for (String name : all) {
            disk.delete(name);
        }
        if (!all.isEmpty()) {
            disk.forceNames();
        }
    }

    /** Closes the file, which stays. */
    public void close() throws IOException {
        Disk.Appender last = file;
        file = null;
        if (last != null) {
            last.close();
        }
    }
}
