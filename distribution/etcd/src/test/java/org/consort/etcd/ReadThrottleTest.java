package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

    private final List<String> events = new ArrayList<>();

    @Test
    void tasks_run_between_bursts_and_input_keeps_its_order() {
        read(3, channel -> events.add("task"));

        assertEquals(List.of("0", "task", "1", "task", "2", "task"), events);
    }

    @Test
    void the_waiting_input_of_a_closed_connection_is_released() {
        List<ByteBuf> buffers = read(3, channel -> channel.unsafe().close(channel.voidPromise()));

        assertEquals(List.of("0"), events);
        assertEquals(List.of(0, 0, 0), buffers.stream().map(ByteBuf::refCnt).toList());
    }

    /** Reads some bursts at once. Each burst that passes schedules the task. */
    private List<ByteBuf> read(int bursts, Consumer<Channel> task) {
        EmbeddedChannel channel = new EmbeddedChannel(new ReadThrottle(), new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                events.add(String.valueOf(bytes.readByte()));
                context.executor().execute(() -> task.accept(context.channel()));
            }
        });
        List<ByteBuf> buffers = IntStream.range(0, bursts)
                .mapToObj(i -> Unpooled.buffer().writeByte(i).writeZero(ReadThrottle.BURST_BYTES))
                .toList();
        channel.writeInbound(buffers.toArray());
        return buffers;
    }
}
