package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;

class OriginLogTest {

    @Test
    void blocks_stay_in_order_while_the_ring_buffer_grows_and_wraps_around() {
        OriginLog origin = new OriginLog();
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 100; i++) {
                origin.append(block(round * 100 + i));
            }
            for (int i = 0; i < 70; i++) {
                origin.releaseNext();
            }
            for (long seq = origin.released() + 1; seq <= origin.held(); seq++) {
                assertEquals(seq - 1, origin.at(seq).bytes().getInt(0));
            }
        }
        assertEquals(300 * Integer.BYTES, origin.heldBytes());
    }

    @Test
    void log_retains_a_slab_until_its_block_is_removed() {
        OriginLog origin = new OriginLog();
        Block block = block(1);
        origin.append(block);
        assertEquals(2, block.slab().holders());
        assertSame(block, origin.at(1));
        origin.clear();
        assertEquals(1, block.slab().holders());
        assertThrows(IllegalStateException.class, () -> origin.at(1));
    }

    @Test
    void block_order_maps_sequence_numbers_to_their_senders_while_it_grows_and_is_trimmed() {
        BlockOrder numbers = new BlockOrder();
        for (int i = 0; i < 1000; i++) {
            numbers.append(i % 255);
            if (i % 3 == 0) {
                numbers.forgetNext();
            }
        }
        for (long number = numbers.forgotten() + 1; number <= numbers.known(); number++) {
            assertEquals((number - 1) % 255, numbers.originOf(number));
        }
        numbers.truncateTo(900);
        assertEquals(900, numbers.known());
        assertThrows(IllegalStateException.class, () -> numbers.originOf(901));
    }

    static Block block(int value) {
        Slab slab = Slab.of(ByteBuffer.allocate(Integer.BYTES));
        slab.bytes().putInt(0, value);
        return new Block(0, Delivery.ATOMIC, 1, slab, 0, Integer.BYTES);
    }
}
