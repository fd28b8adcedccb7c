package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consort.spi.Slab;

/**
 * Allocates slabs and detects their misuse. When the last holder releases a slab, its bytes are overwritten with a
 * poison pattern. A changed pattern reveals a write after release. A slab that is still held at the end is a leak.
 */
public final class SlabLedger {

    private static final byte POISON = (byte) 0xDB;
    private static final int KEPT = 512;

    private final List<ByteBuffer> freed = new ArrayList<>();
    private long made;
    private long released;

    /** Allocates a zero-filled slab (a reference-counted buffer) with a reference count of 1. */
    public Slab make(int length) {
        made++;
        return Slab.of(ByteBuffer.allocate(length), this::free);
    }

    /** Returns the number of slabs that were allocated and are not yet fully released. */
    public long held() {
        return made - released;
    }

    /**
     * Checks that no slab was written to after it was released.
     *
     * @throws IllegalStateException if a released slab was modified
     */
    public void inspect() {
        for (ByteBuffer bytes : freed) {
            byte[] array = bytes.array();
            // Comparing the array with itself, shifted by one, is much faster than a loop.
            int last = array.length - 1;
            if (last >= 0 && (array[0] != POISON || !Arrays.equals(array, 0, last, array, 1, last + 1))) {
                throw new IllegalStateException("a slab was written to after its last holder released it");
            }
        }
        freed.clear();
    }

    private void free(ByteBuffer bytes) {
        released++;
        Arrays.fill(bytes.array(), POISON);
        if (freed.size() >= KEPT) {
            inspect();
        }
        freed.add(bytes);
    }
}
