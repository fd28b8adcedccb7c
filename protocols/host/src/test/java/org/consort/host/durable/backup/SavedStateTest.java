package org.consort.host.durable.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;
import org.junit.jupiter.api.Test;

class SavedStateTest {
    @Test
    void saved_state_can_be_truncated_at_an_index_inside_a_block() {
        ByteBuffer bytes = ByteBuffer.allocate(3 * Entries.HEADER);
        UndeliveredTail.Entry three =
                new UndeliveredTail.Ordered(new Block(0, Delivery.ATOMIC, 3, Slab.of(bytes), 0, bytes.capacity()));
        View view = new View(
                1,
                1,
                1,
                View.Policy.MAJORITY,
                List.of(),
                1,
                List.of(new Member(0, new MemberId("a", 1), Map.of(), Map.of())));
        GroupSnapshot.Head head =
                new GroupSnapshot.Head(1, 10, ProtocolStack.of("quorum"), view, new byte[0], new byte[0], List.of());
        SavedState all =
                new SavedState("g", Optional.empty(), use -> {}, head, List.of(three, three, three), List.of(), 19);

        List<Integer> lengths = new ArrayList<>();
        all.until(15).replay((block, index, epoch) -> lengths.add(block.length()), next -> {});

        assertEquals(List.of(3 * Entries.HEADER, 2 * Entries.HEADER), lengths);
        assertEquals(15, all.until(15).lastIndex());
        assertThrows(IllegalArgumentException.class, () -> all.until(9));
        assertThrows(IllegalArgumentException.class, () -> all.until(20));
    }
}
