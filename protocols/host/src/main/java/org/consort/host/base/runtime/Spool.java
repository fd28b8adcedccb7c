package org.consort.host.base.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A buffer that is written sequentially, and can then be read at any offset. It keeps the first bytes in memory and the
 * rest in a temporary file, so that a large state needs little memory. It must be used by one thread at a time.
 */
public final class Spool extends OutputStream {

    private static final Logger LOG = PlainTextLogger.of(Spool.class);
    private static final int PIECE_BYTES = 1 << 18;

    /** The default for the maximum number of bytes that a spool keeps in memory before it uses a temporary file. */
    public static final int MEMORY_LIMIT_BYTES = 1 << 23;

    private final DataDirectory directory;
    private final long fallbackBytes;
    private final List<byte[]> pieces = new ArrayList<>();
    private @Nullable FileChannel file;
    private byte[] open = new byte[PIECE_BYTES];
    private long memoryBytes;
    private int used;
    private long flushed;
    private @Nullable IOException failure;
    private boolean isClosed;

    /** Creates an empty spool that puts its temporary file, if it needs one, into the given directory. */
    public Spool(DataDirectory directory) {
        this(directory, MEMORY_LIMIT_BYTES);
    }

    /** Creates an empty spool that keeps about this many bytes in memory. */
    public Spool(DataDirectory directory, long memoryBytes) {
        this(directory, memoryBytes, 0);
    }

    /** Creates an empty spool that keeps up to {@code fallbackBytes} in memory if it can't write its file. */
    public Spool(DataDirectory directory, long memoryBytes, long fallbackBytes) {
        this.directory = directory;
        this.memoryBytes = memoryBytes;
        this.fallbackBytes = fallbackBytes;
    }

    /** Creates a read-only spool from the content of a spool that was {@linkplain #detach detached}. */
    public static Spool attach(DataDirectory directory, List<?> parts) {
        Spool spool = new Spool(directory);
        spool.flushed = (Long) parts.get(0);
        spool.open = (byte[]) parts.get(1);
        spool.used = spool.open.length;
        for (Object part : parts.subList(2, parts.size())) {
            if (part instanceof FileChannel channel) {
                spool.file = channel;
            } else {
                spool.pieces.add((byte[]) part);
            }
        }
        return spool;
    }

    /**
     * Hands the content over to the caller without copying it, and closes this spool. The result consists only of JDK
     * classes, so it can outlive the class loader of this class.
     */
    public List<?> detach() {
        List<Object> parts = new ArrayList<>(List.of(flushed, copy(open, 0, used)));
        parts.addAll(pieces);
        if (file != null) {
            parts.add(file);
        }
        file = null;
        discard();
        return parts;
    }

    /** Returns how many bytes were written. */
    public long length() {
        return flushed + used;
    }

    /**
     * Rethrows the exception of a failed disk write, if there was one. The code that wrote to this spool may have
     * wrapped or ignored that exception.
     */
    public void checkWritten() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void write(int value) throws IOException {
        if (used == open.length) {
            flushPiece();
        }
        open[used++] = (byte) value;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        int at = offset;
        int left = length;
        while (left > 0) {
            if (used == open.length) {
                flushPiece();
            }
            int part = Math.min(left, open.length - used);
            System.arraycopy(source, at, open, used, part);
            used += part;
            at += part;
            left -= part;
        }
    }

    private void flushPiece() throws IOException {
        if (flushed < memoryBytes || !writePiece()) {
            pieces.add(open);
            open = new byte[PIECE_BYTES];
        }
        flushed += used;
        used = 0;
    }

    /**
     * Writes the current piece to the file. If the disk fails and the fallback limit allows it, moves all earlier
     * pieces back to memory and returns false.
     */
    private boolean writePiece() throws IOException {
        try {
            if (file == null) {
                file = PrivateDirectory.openTemporaryFile(directory.path(), ".spool");
            }
            directory.checkSpace(used);
            writeFully(file, ByteBuffer.wrap(open, 0, used));
            return true;
        } catch (IOException e) {
            if (flushed >= fallbackBytes) {
                failure = e;
                throw e;
            }
            moveToMemory();
            return false;
        }
    }

    /** Frees the disk by moving the content to memory, if the fallback limit allows that. */
    public void leaveDisk() throws IOException {
        if (flushed <= fallbackBytes) {
            moveToMemory();
        }
    }

    private void moveToMemory() throws IOException {
        List<byte[]> written = new ArrayList<>();
        for (long at = (long) pieces.size() * PIECE_BYTES; at < flushed; at += PIECE_BYTES) {
            written.add(read(at, PIECE_BYTES));
        }
        pieces.addAll(written);
        memoryBytes = fallbackBytes;
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private static void writeFully(FileChannel to, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }

    /**
     * Reads bytes at the given offset.
     *
     * @return between 1 and {@code most} bytes, or none at the end of the spool
     * @throws IOException if the file can't be read, or this spool is closed
     */
    public byte[] read(long offset, int most) throws IOException {
        if (isClosed) {
            throw new IOException("the spool is closed");
        }
        long memory = (long) pieces.size() * PIECE_BYTES;
        int wanted = (int) Math.min(most, length() - offset);
        if (wanted <= 0) {
            return new byte[0];
        }
        if (offset < memory) {
            int in = (int) (offset % PIECE_BYTES);
            return copy(pieces.get((int) (offset / PIECE_BYTES)), in, Math.min(wanted, PIECE_BYTES - in));
        }
        FileChannel from = file;
        if (from == null || offset >= flushed) {
            return copy(open, (int) (offset - flushed), Math.min(wanted, (int) (length() - offset)));
        }
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(wanted, flushed - offset));
        while (part.hasRemaining() && from.read(part, offset - memory + part.position()) >= 0) {
            continue;
        }
        return part.array();
    }

    private static byte[] copy(byte[] from, int offset, int length) {
        return java.util.Arrays.copyOfRange(from, offset, offset + length);
    }

    /**
     * Returns a stream through which a model can write to this spool. Closing that stream does not discard what was
     * written.
     */
    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                Spool.this.write(value);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                Spool.this.write(source, offset, length);
            }
        };
    }

    /** Returns a stream that reads the spool from the beginning. */
    public InputStream open() {
        return new InputStream() {
            private long at;
            private byte[] piece = new byte[0];
            private int next;

            @Override
            public int read() throws IOException {
                if (next == piece.length && !fill()) {
                    return -1;
                }
                return piece[next++] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                if (next == piece.length && !fill()) {
                    return -1;
                }
                int part = Math.min(length, piece.length - next);
                System.arraycopy(piece, next, into, offset, part);
                next += part;
                return part;
            }

            private boolean fill() throws IOException {
                piece = Spool.this.read(at, PIECE_BYTES);
                at += piece.length;
                next = 0;
                return piece.length > 0;
            }
        };
    }

    /** Closes a spool whose content is no longer needed. A failure is logged and not thrown. */
    public void discard() {
        try {
            close();
        } catch (IOException e) {
            LOG.warn("CONSORT-H503 a temporary file of a state transfer can't be deleted", e);
        }
    }

    /** Releases the memory and deletes the temporary file. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        pieces.clear();
        open = new byte[0];
        FileChannel opened = file;
        if (opened != null) {
            opened.close();
        }
    }
}
