package org.consort.memory;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consort.RejectedException;
import org.consort.spi.memory.RegionView;

/**
 * Reads a region's bytes optimistically, as with a seqlock. A read is retried until it has seen all of its bytes as of
 * one log position.
 */
final class StableReader {

    private static final int SPINS = 64;
    private static final long PAUSE_NANOS = 1_000;

    private StableReader() {}

    /**
     * Reads a number from the replica, overlaid with the session's own writes. May be called from any thread, as long
     * as the store buffer is not modified concurrently.
     */
    static long number(RegionView view, StoreBuffer own, long offset, int width) {
        for (int tries = 0; ; tries++) {
            long stamp = view.stamp();
            if (stamp == RegionView.ENDED) {
                throw ENDED;
            }
            long bits = own.over(view.id(), offset, width, bits(view, offset, width));
            if (view.validate(stamp)) {
                return bits;
            }
            pause(tries);
        }
    }

    /** Reads bytes from the replica into the array, overlaid with the session's own writes. */
    static byte[] bytes(RegionView view, StoreBuffer own, long offset, byte[] into) {
        for (int tries = 0; ; tries++) {
            long stamp = view.stamp();
            if (stamp == RegionView.ENDED) {
                throw ENDED;
            }
            view.copy(offset, into);
            if (!own.isEmpty()) {
                own.over(view.id(), offset, into);
            }
            if (view.validate(stamp)) {
                return into;
            }
            pause(tries);
        }
    }

    /** Returns the bits of a number that may span two 8-byte words. */
    private static long bits(RegionView view, long offset, int width) {
        int shift = (int) (offset & 7) * 8;
        long bits = view.word(offset >>> 3) >>> shift;
        if (shift + 8 * width > Long.SIZE) {
            bits |= view.word((offset >>> 3) + 1) << (Long.SIZE - shift);
        }
        return bits & -1L >>> (Long.SIZE - 8 * width);
    }

    /**
     * Runs a read, and retries it whenever the region view that it used has become invalid, for example because the
     * member adopted another state.
     */
    static <T> T retrying(Supplier<T> read) {
        for (int tries = 0; ; tries++) {
            try {
                return read.get();
            } catch (Ended e) {
                pause(tries);
            }
        }
    }

    /**
     * Spins or parks briefly before a retry. The wait is short, because the thread that applies an entry never blocks
     * while it writes.
     */
    private static void pause(int tries) {
        if (tries < SPINS) {
            Thread.onSpinWait();
        } else {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Signals that a region view is no longer valid, so the reader must look up the region's current view. */
    static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Ended() {
            super("a region's bytes that have been replaced", null, false, false);
        }
    }

    private static final Ended ENDED = new Ended();

    /** The exception for a region that does not exist. */
    static RejectedException missing(String region) {
        return new RejectedException(
                MemoryError.NO_SUCH_REGION,
                "there is no region '" + region
                        + "' on this member: call create with its size and wait for the result, even if another member has created it");
    }
}
