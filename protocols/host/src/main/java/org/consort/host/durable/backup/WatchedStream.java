package org.consort.host.durable.backup;

import java.io.IOException;
import java.io.OutputStream;
import org.consort.host.kernel.context.MemberContext;

/**
 * Wraps the output stream of a backup, and aborts the backup if its reader has stalled while the open snapshot is
 * slowing down the group's writes. Thread-safe.
 */
final class WatchedStream extends OutputStream {
    private static final long STALL_NANOS = 30_000_000_000L;

    private final OutputStream out;
    /** A counter that is incremented before and after each write, so it is odd during a write. */
    private long steps;

    private boolean hasEnded;
    private Runnable giveUp = () -> {};

    WatchedStream(OutputStream out) {
        this.out = out;
    }

    static IOException stalled() {
        return new IOException("its reader has stopped, and this node needs the memory for writes");
    }

    /**
     * Starts checking periodically whether the reader has stalled.
     *
     * @param action runs when the backup is aborted. The writer can't return from this stream meanwhile, and then gets
     *     an exception
     */
    synchronized void watch(MemberContext context, Runnable action) {
        giveUp = action;
        long before = steps;
        context.environment().after(STALL_NANOS, () -> check(context, before));
    }

    private synchronized void check(MemberContext context, long before) {
        if (hasEnded) {
            return;
        }
        if (steps == before && steps % 2 == 1 && context.memory().areSnapshotsFull()) {
            hasEnded = true;
            giveUp.run();
        } else {
            watch(context, giveUp);
        }
    }

    synchronized void end() {
        // Drops the action, so that the pending timer does not keep the snapshot in memory.
        giveUp = () -> {};
        hasEnded = true;
    }

    private synchronized void step() throws IOException {
        if (hasEnded) {
            throw stalled();
        }
        steps++;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        step();
        out.write(bytes, offset, length);
        step();
    }

    @Override
    public void flush() throws IOException {
        step();
        out.flush();
        step();
    }
}
