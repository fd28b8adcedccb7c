package org.consort.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteCoalescerTest {

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

    @BeforeEach
    void countBuffers() {
        channel.config().setAllocator(allocator);
    }

    @AfterEach
    void checkThatNoBufferIsLeft() {
        channel.finishAndReleaseAll();
        assertEquals(0, allocator.metric().usedHeapMemory());
    }

    @Test
    void small_writes_share_a_buffer_and_keep_their_order_with_large_ones() {
        String large = "x".repeat(WriteCoalescer.SMALL_BYTES + 1);
        List<ChannelFuture> writes =
                Stream.of("a", "b", large, "c", "", "d").map(this::write).toList();
        assertFalse(writes.stream().anyMatch(ChannelFuture::isDone));

        channel.flush();

        assertEquals(
                List.of("ab", large, "cd"),
                channel.outboundMessages().stream()
                        .map(bytes -> ((ByteBuf) bytes).toString(US_ASCII))
                        .toList());
        assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess));
    }

    @Test
    void unflushed_small_writes_above_the_high_water_mark_make_the_channel_unwritable() {
        for (int i = 0; i < channel.config().getWriteBufferHighWaterMark() + WriteCoalescer.BUFFER_BYTES; i += 4) {
            write("four");
        }

        assertFalse(channel.isWritable());
    }

    @Test
    void waiting_writes_fail_when_the_channel_closes() {
        ChannelFuture write = write("a");

        channel.unsafe().close(channel.voidPromise());
        channel.runPendingTasks();

        assertInstanceOf(ClosedChannelException.class, write.cause());
    }

    @Test
    void tiny_writes_count_towards_the_buffer_limit_until_they_are_sent() {
        new BufferLimit(4 << 20, peer -> true, warning -> {}).add(channel);
        for (int i = 0; i < 10_000; i++) {
            write("four");
            channel.flush();
        }
        assertTrue(channel.isOpen());

        for (int i = 0; i < 10_000; i++) {
            write("four");
        }
        channel.runPendingTasks();

        assertFalse(channel.isOpen());
    }

    private ChannelFuture write(String text) {
        return channel.write(allocator.buffer().writeBytes(text.getBytes(US_ASCII)));
    }
}
