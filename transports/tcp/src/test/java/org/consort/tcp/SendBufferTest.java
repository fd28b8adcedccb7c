package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetector.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendBufferTest {

    @Test
    void buffer_tracked_by_the_netty_leak_detector_is_not_reused() {
        Level level = ResourceLeakDetector.getLevel();
        List<ByteBuf> sent = new ArrayList<>();
        SendBuffer buffer;
        try {
            ResourceLeakDetector.setLevel(Level.PARANOID);
            buffer = new SendBuffer(PooledByteBufAllocator.DEFAULT, sent::add);
            ResourceLeakDetector.setLevel(Level.DISABLED);
            assertTrue(isWatched(buffer, sent));
            buffer.rewind();
            assertFalse(isWatched(buffer, sent));
        } finally {
            ResourceLeakDetector.setLevel(level);
        }
        buffer.free();
    }

    @Test
    void failed_allocation_of_the_next_buffer_leaves_the_current_buffer_usable_and_leaks_nothing() {
        List<ByteBuf> sent = new ArrayList<>();
        Memory memory = new Memory();
        SendBuffer buffer = new SendBuffer(memory, sent::add);
        memory.isOut = true;
        assertThrows(OutOfMemoryError.class, () -> {
            while (true) {
                buffer.put(7);
            }
        });
        assertEquals(1, memory.given.refCnt() - sent.size());
        sent.forEach(ByteBuf::release);
        memory.isOut = false;
        ByteBuf first = memory.given;
        buffer.put(8);
        buffer.free();
        assertEquals(0, first.refCnt());
        assertEquals(0, memory.given.refCnt());
    }

    /** An allocator that throws {@code OutOfMemoryError} while {@code isOut} is set. */
    private static final class Memory extends PooledByteBufAllocator {
        boolean isOut;
        ByteBuf given = Unpooled.EMPTY_BUFFER;

        Memory() {
            super(true);
        }

        @Override
        public ByteBuf directBuffer(int initialCapacity, int maxCapacity) {
            if (isOut) {
                throw new OutOfMemoryError("of the test");
            }
            given = super.directBuffer(initialCapacity, maxCapacity);
            return given;
        }
    }

    private static boolean isWatched(SendBuffer buffer, List<ByteBuf> sent) {
        buffer.put(7);
        buffer.cut();
        ByteBuf last = sent.get(sent.size() - 1);
        assertEquals(7, last.getIntLE(0));
        last.release();
        return last.getClass().getSimpleName().contains("LeakAware");
    }
}
