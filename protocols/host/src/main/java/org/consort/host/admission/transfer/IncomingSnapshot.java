package org.consort.host.admission.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;

/**
 * A pipe that carries a snapshot from the group's thread, which receives the chunks, to the thread that restores the
 * snapshot concurrently. A read blocks until the next chunk has arrived. The caller has to limit how far the chunks run
 * ahead of the reader.
 */
final class IncomingSnapshot extends InputStream {

    private static final int REPORTS_PER_BUFFER = 8;

    private final RingBuffer memory;
    private final long reportBytes;
    private final Runnable progress;
    private long received;
    private boolean complete;
    private boolean aborted;
    private volatile long consumed;
    private long reported;

    /** @param progress called on the reader's thread when reading has freed buffer space */
    IncomingSnapshot(long capacityBytes, Runnable progress) {
        this.memory = new RingBuffer(capacityBytes);
        this.reportBytes = capacityBytes / REPORTS_PER_BUFFER;
        this.progress = progress;
    }

    // ---- methods called on the group's thread

    /** Appends the remaining bytes of a buffer, which start at the given offset of the snapshot. */
    void append(long offset, ByteBuffer bytes) {
        long end = offset + bytes.remaining();
        memory.put(offset, bytes);
        synchronized (this) {
            received = end;
            notifyAll();
        }
    }

    /** Records that all bytes of the snapshot have arrived, and wakes the reader. */
    synchronized void complete() {
        complete = true;
        notifyAll();
    }

    /** Makes all further reads fail. */
    synchronized void abort() {
        aborted = true;
        notifyAll();
    }

    /** Returns how many bytes the reader has consumed. */
    long consumed() {
        return consumed;
    }

    // ---- methods called on the reader's thread

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        long at = consumed;
        long end = awaitMore(at);
        if (at == end) {
            memory.clear();
            return -1;
        }
        ByteBuffer bytes = memory.view(at, Math.min(length, end - at));
        int count = bytes.remaining();
        bytes.get(into, offset, count);
        consumed = at + count;
        if (at - reported >= reportBytes) {
            reported = at;
            progress.run();
        }
        return count;
    }

    private synchronized long awaitMore(long offset) throws IOException {
        try {
            while (received == offset && !complete && !aborted) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the thread that restores the snapshot was interrupted");
        }
        if (aborted) {
            throw new IOException("the transfer has ended");
        }
        return received;
    }
}
