package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import org.consort.Delivery;
import org.consort.View;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;

class ViewLogTest {

    private final View view = QuorumTest.view(View.Policy.MAJORITY, 3);
    private final RingTopology last =
            RingTopology.of(view, view.members().get(2).id(), RingSettings.ALL);

    @Test
    void sequence_number_is_not_declared_stable_before_the_stabilizing_member_has_its_block() {
        ViewLog log = new SentFrames().log(last);
        log.numbers().append(0);
        log.numbers().append(1);
        log.arrivedUpTo(2);
        log.take(1, block(1));
        log.advance(0, 0);
        assertEquals(0, log.stable(), "the first number has no block here");
        assertEquals(0, log.everywhere());
        log.take(0, block(0));
        log.advance(0, 0);
        assertEquals(2, log.stable());
        assertEquals(2, log.delivered());
    }

    @Test
    void member_does_not_deliver_a_stable_sequence_number_before_it_has_the_block() {
        RingTopology second = RingTopology.of(view, view.members().get(1).id(), RingSettings.ALL);
        ViewLog log = new SentFrames().log(second);
        log.numbers().append(0);
        log.advance(1, 0);
        assertEquals(0, log.delivered());
    }

    private static Block block(int origin) {
        return new Block(origin, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(8)), 0, 8);
    }
}
