package org.consort.host.durable.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.LastView;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the last view of this node's member on disk. Each change is appended to a file as {@code length 4 | crc 4 |
 * }{@link LastView}, and the last record is the valid one. Each record is written twice: if one copy is damaged, the
 * other copy is used; if both are invalid, the change was never stable. A new file is begun by each incarnation, and
 * when a file has grown too long. Runs on the storage executor.
 */
public final class LastViewFile {

    private static final Logger LOG = PlainTextLogger.of(LastViewFile.class);
    private static final String PREFIX = "view-";
    /**
     * The name of an empty marker file, which needs no disk space. It exists while the last view would keep this node
     * from bootstrapping the group, so a marker without a view shows that the view was lost.
     */
    private static final String MARK = "has-view";

    /**
     * The marker's name begins like this while the member is alone, and ends with the member's {@link CrashReport} in
     * Base64. That is all that such a view records, so it is known even if a full disk takes no file.
     */
    private static final String ALONE = "alone-1-";

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int LIMIT_BYTES = 1 << 20;

    private final Disk disk;
    private Disk.@Nullable Appender file;
    private int length;
    private boolean written;
    private Optional<String> marker = Optional.empty();

    /** Creates a writer for the given disk. No file is created until the first write. */
    public LastViewFile(Disk disk) {
        this.disk = disk;
    }

    /**
     * Reads the last view that an earlier incarnation or process has written to the disk, if any.
     *
     * @throws IOException if there was a last view, but it can no longer be read or could not be written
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
        Optional<String> marker = findMarker(disk);
        return last.isPresent() || marker.isEmpty() ? last : Optional.of(readMarker(marker.get()));
    }

    private static Optional<String> findMarker(Disk disk) throws IOException {
        return disk.names().stream().filter(LastViewFile::isMarker).max(Comparator.naturalOrder());
    }

    private static boolean isMarker(String name) {
        return name.equals(MARK) || name.startsWith(ALONE);
    }

    private static LastView readMarker(String name) throws IOException {
        if (name.equals(MARK)) {
            throw new IOException("it could not be written, or was deleted");
        }
        try {
            byte[] report = Base64.getUrlDecoder().decode(name.substring(ALONE.length()));
            return new LastView(CrashReport.read(ByteReader.of(report)), List.of(), List.of(), Map.of());
        } catch (IllegalArgumentException | MalformedException e) {
            throw new IOException("the name of " + name + " is damaged", e);
        }
    }

    private static String markerOf(LastView last) {
        byte[] report = last.report().write(new ByteWriter()).toBytes();
        return last.others().isEmpty() ? ALONE + Base64.getUrlEncoder().encodeToString(report) : MARK;
    }

    /**
     * Returns true if both copies of the first record were completely written. If the power failed before that, nothing
     * has relied on the record.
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
                // The record at this position is damaged. Skips one byte at a time to find its second copy.
                from.get();
            }
        }
        return last;
    }

    /** Reads the record at the buffer's position, or returns empty if it is not valid. */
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

    /** Returns true if a file with this name belongs to the last view. */
    public static boolean isOwn(String name) {
        return name.startsWith(PREFIX) || isMarker(name);
    }

    private static List<String> names(Disk disk) throws IOException {
        return disk.names().stream().filter(name -> name.startsWith(PREFIX)).toList();
    }

    private static int checksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return (int) crc.getValue();
    }

    /**
     * Writes a new last view, which is stable when this method returns. After an exception, the caller has to call
     * {@link #discard}.
     */
    public void write(LastView last) throws IOException {
        String name = markerOf(last);
        try {
            append(last);
        } catch (IOException e) {
            // The earlier views are outdated and can be deleted. On a full disk, that frees the space for the marker
            // and this view.
            mark(name);
            discard();
            mark(name);
            append(last);
        }
        mark(name);
    }

    /**
     * Creates or renames the marker file. A failure is only logged, because it is no reason to discard a view; the next
     * call tries again.
     */
    private void mark(String name) {
        if (marker.equals(Optional.of(name))) {
            return;
        }
        try {
            Optional<String> old = findMarker(disk);
            if (old.isEmpty()) {
                disk.create(name).close();
            } else if (!old.get().equals(name)) {
                disk.rename(old.get(), name);
            }
            disk.forceNames();
            marker = Optional.of(name);
        } catch (IOException e) {
            LOG.debug("{} in {} can't be created", name, disk.where(), e);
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

    /**
     * Returns true if this object has written to the disk, so that the view on disk refers to the current incarnation.
     */
    public boolean hasWritten() {
        return written;
    }

    /** Deletes the views and the marker, as if this node had never been in the group. */
    public void delete() throws IOException {
        marker = Optional.empty();
        Optional<String> old = findMarker(disk);
        if (old.isPresent()) {
            disk.delete(old.get());
            disk.forceNames();
        }
        discard();
    }

    /**
     * Deletes the views that were written, so that nothing relies on them. The marker stays, so {@link #read} reports
     * that the last view is missing, unless the member was alone.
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

    /** Closes the file without deleting it. */
    public void close() throws IOException {
        Disk.Appender last = file;
        file = null;
        if (last != null) {
            last.close();
        }
    }
}
