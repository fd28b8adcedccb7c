package org.consort.host.admission.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.host.base.runtime.Spool;
import org.jspecify.annotations.Nullable;

/**
 * A pipe that carries a snapshot from the thread that writes it to the group's thread, which sends it concurrently.
 *
 * <p>The bytes stay in memory until the joiner has acknowledged them. When the memory is full, the writer waits. But a
 * model has to keep old data for as long as its snapshot is open, so the writer waits only for a fast joiner. For a
 * slow joiner, it writes the rest to a spool (a temporary file).
 */
public final class OutgoingSnapshot extends OutputStream {

    /**
     * The waiting time that each written byte adds to the writer's budget. A joiner therefore has to receive about 32
     * MiB/s to avoid the spool.
     */
    private static final long WAIT_NANOS_PER_BYTE = 30;

    /**
     * How far the writer may run ahead of the joiner.
     *
     * @param memoryBytes the maximum number of bytes that are kept in memory
     * @param waitNanos the longest wait for a joiner that has been fast so far; 0 if the writer must not wait
     */
    public record Limits(long memoryBytes, long waitNanos) {}

    private final Limits limits;
    private final LogTail.Overflow overflow;
    private final Runnable grown;
    private final RingBuffer memory;
    private final Lock lock = new ReentrantLock();
    private final Condition room = lock.newCondition();
    /** Guards the spool. It is held during disk I/O, so the group's thread must never acquire it. */
    private final Object spoolLock = new Object();

    private @Nullable Spool spool;
    private long written;
    private long allowedNanos;
    private volatile long available;
    private volatile long released;
    private volatile long spoolBegin = Long.MAX_VALUE;
    private volatile boolean discarded;
    private volatile boolean diskFailed;

    /** @param grown called by the writer when more bytes can be sent */
    OutgoingSnapshot(Limits limits, LogTail.Overflow overflow, Runnable grown) {
        this.limits = limits;
        this.overflow = overflow;
        this.grown = grown;
        this.memory = new RingBuffer(limits.memoryBytes());
        this.allowedNanos = limits.waitNanos();
    }

    // ---- methods called on the writer's thread

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            // Bytes are published only when more bytes follow, so that the last chunk can be marked as the end of the
            // snapshot.
            if (written - available >= RingBuffer.PIECE_BYTES) {
                available = written;
                grown.run();
            }
            int part = Math.min(length - done, RingBuffer.PIECE_BYTES);
            if (written < spoolBegin && awaitRoom(part)) {
                memory.put(written, ByteBuffer.wrap(source, offset + done, part));
            } else {
                spill(source, offset + done, part);
            }
            written += part;
            done += part;
        }
    }

    /**
     * Waits until the memory has room for the given number of bytes. Returns false if the joiner is too slow, or the
     * transfer has ended.
     */
    private boolean awaitRoom(int bytes) throws InterruptedIOException {
        allowedNanos = Math.min(limits.waitNanos(), allowedNanos + bytes * WAIT_NANOS_PER_BYTE);
        lock.lock();
        try {
            while (!fits(bytes) && !discarded && allowedNanos > 0) {
                allowedNanos = room.awaitNanos(allowedNanos);
            }
            return fits(bytes) && !discarded;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the thread that writes the snapshot was interrupted");
        } finally {
            lock.unlock();
        }
    }

    private boolean fits(int bytes) {
        return written + bytes - released <= limits.memoryBytes();
    }

    private void spill(byte[] source, int offset, int length) throws IOException {
        synchronized (spoolLock) {
            if (discarded) {
                throw new IOException("the transfer has ended");
            }
            if (spool == null) {
                spool = overflow.spools().get();
                spoolBegin = written;
            }
            try {
                spool.write(source, offset, length);
            } catch (IOException e) {
                diskFailed = true;
                throw e;
            }
        }
    }

    /** Publishes the remaining bytes after the writer has finished, and returns the length of the snapshot. */
    long finish() {
        available = written;
        return written;
    }

    /** Returns true if the snapshot is no longer needed, so that further writes fail. May be called from any thread. */
    public boolean isDiscarded() {
        return discarded;
    }

    /** Returns true if a write has failed because the spool could not be written. May be called from any thread. */
    public boolean hasDiskFailed() {
        return diskFailed;
    }

    // ---- methods called on the group's thread

    /** Returns how many bytes the writer has published for sending. */
    long available() {
        return available;
    }

    /**
     * Returns the position in the spool that holds the published bytes at the given offset, or null if they are in
     * memory.
     */
    LogTail.@Nullable Stored stored(long offset) {
        long begin = spoolBegin;
        return offset < begin ? null : new LogTail.Stored(overflow.executor(), this::readSpool, offset - begin);
    }

    private byte[] readSpool(long offset, int most) throws IOException {
        synchronized (spoolLock) {
            return spool == null ? new byte[0] : spool.read(offset, most);
        }
    }

    /**
     * Returns between 1 and {@code most} published bytes from memory, starting at the given offset. The buffer is valid
     * until these bytes are released.
     */
    ByteBuffer read(long offset, long most) {
        return memory.view(offset, Math.min(most, spoolBegin - offset));
    }

    /** Releases the bytes below the given offset, which the joiner has acknowledged. */
    void release(long offset) {
        released = offset;
        // The writer is woken only when half of the memory is free, because each wake-up costs a context switch.
        if (available - offset <= limits.memoryBytes() / 2) {
            wakeWriter();
        }
    }

    /** Releases the memory, deletes the spool, and makes further writes fail. */
    void discard() {
        if (discarded) {
            return;
        }
        discarded = true;
        wakeWriter();
        memory.clear();
        overflow.executor().execute(() -> {
            synchronized (spoolLock) {
                if (spool != null) {
                    spool.discard();
                    spool = null;
                }
            }
        });
    }

    private void wakeWriter() {
        lock.lock();
        try {
            room.signal();
        } finally {
            lock.unlock();
        }
    }
}
