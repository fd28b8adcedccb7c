package org.consort.memory;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consort.RejectedException;
import org.consort.spi.memory.RegionView;

/** Reads a region's bytes repeatedly, until it has seen them as of one log position. */
final class StableReader {

    private static final int SPINS = 64;
    private static final long PAUSE_NANOS = 1_000;

    private StableReader() {}

    /** A number of a replica, with what the session has written over it. Any thread, if the writes do not change. */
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

    /** Bytes of a replica, with what the session has written over them. */
    static byte[] bytes(RegionView view, StoreBuffer own, long offset, byte[] into) {
        for (int tries = 0; ; tries++) {
            long stamp = view.stamp();
            if (stamp == RegionView.ENDED) {
                throw ENDED;
            }
            copy(view, offset, into);
            own.over(view.id(), offset, into);
            if (view.validate(stamp)) {
                return into;
            }
            pause(tries);
        }
    }

    /** Bits of a number that may lie in two words. */
    private static long bits(RegionView view, long offset, int width) {
        int shift = (int) (offset & 7) * 8;
        long bits = view.word(offset >>> 3) >>> shift;
        if (shift + 8 * width > Long.SIZE) {
            bits |= view.word((offset >>> 3) + 1) << (Long.SIZE - shift);
        }
        return bits & -1L >>> (Long.SIZE - 8 * width);
    }

    private static void copy(RegionView view, long offset, byte[] into) {
        long word = 0;
        for (int i = 0; i < into.length; i++) {
            long at = offset + i;
            if (i == 0 || (at & 7) == 0) {
                word = view.word(at >>> 3) >>> (at & 7) * 8;
            }
            into[i] = (byte) word;
            word >>>= 8;
        }
    }

    /** Repeats a read for as long as it finds bytes that were replaced by those of another state. */
    static <T> T retrying(Supplier<T> read) {
        for (int tries = 0; ; tries++) {
            try {
                return read.get();
            } catch (Ended e) {
                pause(tries);
            }
        }
    }

    /** The thread that writes the entry will finish soon, because it never waits while it writes. */
    private static void pause(int tries) {
        if (tries < SPINS) {
            Thread.onSpinWait();
        } else {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** The view is no longer valid: get the region's current one. */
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
