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
    static long number(RegionView area, StoreBuffer own, long offset, int width) {
        for (int tries = 0; ; tries++) {
            long stamp = area.stamp();
            if (stamp == RegionView.ENDED) {
                throw ENDED;
            }
            long bits = own.over(area.id(), offset, width, bits(area, offset, width));
            if (area.isStill(stamp)) {
                return bits;
            }
            pause(tries);
        }
    }

    /** Bytes of a replica, with what the session has written over them. */
    static byte[] bytes(RegionView area, StoreBuffer own, long offset, byte[] into) {
        for (int tries = 0; ; tries++) {
            long stamp = area.stamp();
            if (stamp == RegionView.ENDED) {
                throw ENDED;
            }
            copy(area, offset, into);
            own.over(area.id(), offset, into);
            if (area.isStill(stamp)) {
                return into;
            }
            pause(tries);
        }
    }

    /** Bits of a number that may lie in two words. */
    private static long bits(RegionView area, long offset, int width) {
        int shift = (int) (offset & 7) * 8;
        long bits = area.word(offset >>> 3) >>> shift;
        if (shift + 8 * width > Long.SIZE) {
            bits |= area.word((offset >>> 3) + 1) << (Long.SIZE - shift);
        }
        return bits & -1L >>> (Long.SIZE - 8 * width);
    }

    private static void copy(RegionView area, long offset, byte[] into) {
        long word = 0;
        for (int i = 0; i < into.length; i++) {
            long at = offset + i;
            if (i == 0 || (at & 7) == 0) {
                word = area.word(at >>> 3) >>> (at & 7) * 8;
            }
            into[i] = (byte) word;
            word >>>= 8;
        }
    }

    /** Repeats a read for as long as it finds bytes that were replaced by those of another state. */
    static <T> T again(Supplier<T> look) {
        for (int tries = 0; ; tries++) {
            try {
                return look.get();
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

    /** The area is no longer valid: get the region's current one. */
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
                        + "' at this member: create it with its size; this waits until it exists here, no"
                        + " matter who creates it");
    }
}
