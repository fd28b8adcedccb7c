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
 * A snapshot on its way from the thread that writes it to the group's thread, which sends it meanwhile.
 *
 * <p>The bytes stay in memory until the joiner has them. When the memory is full, the writer waits. But a model keeps
 * old data for as long as its snapshot is open, so the writer waits only for a joiner that is fast. Otherwise it writes
 * the rest to a spool.
 */
public final class OutgoingSnapshot extends OutputStream {

    /** Each byte allows the writer to wait this long. So a joiner has to take about 32 MiB/s. */
    private static final long WAIT_NANOS_PER_BYTE = 30;

    /**
     * How far the writer may run ahead of the joiner.
     *
     * @param memoryBytes what is kept in memory
     * @param waitNanos the longest wait for a joiner that has been fast so far; 0 if the writer must not wait
     */
    public record Limits(long memoryBytes, long waitNanos) {}

    private final Limits limits;
    private final LogTail.Overflow overflow;
    private final Runnable grown;
    private final RingBuffer memory;
    private final Lock lock = new ReentrantLock();
    private final Condition room = lock.newCondition();
    /** Held while the disk is used, so never by the group's thread. */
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

    // ---- the writer's thread

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            // Published only when more follows, so that the last chunk can say that it is the last.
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

    /** False if the joiner is too slow, or gone. */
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

    /** Everything is written. Returns the length. */
    long finish() {
        available = written;
        return written;
    }

    /** Whether nobody needs the rest. Then a write fails. Any thread. */
    public boolean isDiscarded() {
        return discarded;
    }

    /** Whether a write has failed because the spool could not be written. Any thread. */
    public boolean hasDiskFailed() {
        return diskFailed;
    }

    // ---- the group's thread

    /** How many bytes were published. */
    long available() {
        return available;
    }

    /** Where to read what is at this published offset; null if it is in memory. */
    LogTail.@Nullable Stored stored(long offset) {
        long begin = spoolBegin;
        return offset < begin ? null : new LogTail.Stored(overflow.executor(), this::readSpool, offset - begin);
    }

    private byte[] readSpool(long offset, int most) throws IOException {
        synchronized (spoolLock) {
            return spool == null ? new byte[0] : spool.read(offset, most);
        }
    }

    /** Published bytes in memory: at least one, at most this many. They are valid until they are released. */
    ByteBuffer read(long offset, long most) {
        return memory.view(offset, Math.min(most, spoolBegin - offset));
    }

    /** The joiner has everything below this offset. */
    void release(long offset) {
        released = offset;
        // Not for every chunk: each wake-up costs a context switch.
        if (available - offset <= limits.memoryBytes() / 2) {
            wakeWriter();
        }
    }

    /** Releases memory and file, and stops the writer. */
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
