package org.consort.host.base.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.consort.spi.Slab;
import org.junit.jupiter.api.Test;

/**
 * Tests that the buffers for encrypted or authenticated frames are reused, and that the pool of idle buffers is
 * bounded.
 */
class CipherBuffersTest {

    private static final int MIB = 1 << 20;

    private final CipherBuffers buffers = new CipherBuffers();

    private List<ByteBuffer> lendAndGiveBack(int count) {
        List<Slab> slabs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            slabs.add(buffers.acquire(MIB));
        }
        List<ByteBuffer> lent = slabs.stream().map(Slab::bytes).toList();
        slabs.forEach(Slab::release);
        return lent;
    }

    @Test
    void buffer_capacity_is_rounded_up_to_a_power_of_two() {
        assertEquals(4096, CipherBuffers.roomFor(0));
        assertEquals(4096, CipherBuffers.roomFor(4096));
        assertEquals(8192, CipherBuffers.roomFor(4097));
        assertEquals(8192, CipherBuffers.roomFor(8192));
        assertEquals(1 << 30, CipherBuffers.roomFor(1 << 30));
    }

    @Test
    void buffer_returned_to_the_pool_is_reused() {
        assertSame(lendAndGiveBack(1).get(0), lendAndGiveBack(1).get(0));
    }

    @Test
    void pool_keeps_idle_buffers_only_up_to_its_limit() {
        Set<ByteBuffer> first = Collections.newSetFromMap(new IdentityHashMap<>());
        first.addAll(lendAndGiveBack(20));
        long again = lendAndGiveBack(20).stream().filter(first::contains).count();
        assertTrue(again > 0 && again <= 8, again + " MiB waited; at most 8 may");
    }
}
