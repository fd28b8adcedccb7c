package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadThrottleTest {

    private final ReadThrottle throttle = new ReadThrottle();
    private final List<String> events = new ArrayList<>();

    @Test
    void network_input_is_not_delayed_while_little_memory_is_waiting_to_be_freed() {
        read(1, channel -> later(channel, () -> events.add("task")));

        assertEquals(List.of("0", "1", "2", "task", "task", "task"), events);
    }

    @Test
    void network_input_is_delayed_until_queued_tasks_run_if_they_will_free_much_memory() {
        read(ReadThrottle.UNFREED_LIMIT_BYTES, channel -> later(channel, () -> events.add("task")));

        assertEquals(List.of("0", "task", "1", "task", "2", "task"), events);
    }

    @Test
    void delayed_input_of_a_closed_connection_is_dropped() {
        read(
                ReadThrottle.UNFREED_LIMIT_BYTES,
                channel -> later(channel, () -> channel.unsafe().close(channel.voidPromise())));

        assertEquals(List.of("0"), events);
    }

    @Test
    void discard_drops_the_delayed_input_of_a_connection() {
        read(ReadThrottle.UNFREED_LIMIT_BYTES, channel -> later(channel, () -> throttle.discard(channel)));

        assertEquals(List.of("0"), events);
    }

    @Test
    void discard_drops_the_future_input_of_a_connection() {
        read(1, throttle::discard);

        assertEquals(List.of("0"), events);
    }

    /**
     * Feeds three buffers to the throttle in one read pass. Each buffer that passes the throttle adds
     * {@code unfreedBytes} to the memory that tasks have yet to free, and runs {@code effect}.
     */
    private void read(int unfreedBytes, Consumer<Channel> effect) {
        EmbeddedChannel channel = new EmbeddedChannel(throttle, new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                events.add(String.valueOf(bytes.readByte()));
                throttle.addUnfreed(unfreedBytes);
                effect.accept(context.channel());
            }
        });
        List<ByteBuf> buffers = IntStream.range(0, 3)
                .mapToObj(i -> Unpooled.buffer().writeByte(i))
                .toList();
        channel.writeInbound(buffers.toArray());
        assertEquals(List.of(0, 0, 0), buffers.stream().map(ByteBuf::refCnt).toList());
        assertTrue(channel.config().isAutoRead());
    }

    private static void later(Channel channel, Runnable task) {
        channel.eventLoop().execute(task);
    }
}
