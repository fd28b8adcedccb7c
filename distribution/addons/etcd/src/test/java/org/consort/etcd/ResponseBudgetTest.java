package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consort.etcd.proto.KeyValue;
import org.consort.etcd.proto.RangeResponse;
import org.junit.jupiter.api.Test;

/** Each half of the budget has 100 bytes. The clients never read. */
class ResponseBudgetTest {

    private final ResponseBudget budget = new ResponseBudget(200, 50);
    private final List<Call> admitted = new ArrayList<>();
    private final EmbeddedChannel one = connection(1);
    private final EmbeddedChannel other = connection(2);

    @Test
    void huge_responses_are_sent_one_at_a_time_and_do_not_delay_small_ones() {
        Call first = request(one, 1000);
        Call cancelled = request(other, 1000);
        Call second = request(other, 1000);
        request(other, 1000);
        Call small = request(other, 25);
        release(cancelled);
        assertEquals(List.of(first, small), admitted);

        release(first);
        assertEquals(List.of(first, small, second), admitted);
    }

    @Test
    void one_connection_cannot_reserve_the_whole_budget() {
        Call first = request(one, 50);
        request(one, 50);

        assertEquals(List.of(first, request(other, 50)), admitted);
    }

    @Test
    void admitted_response_waits_again_if_it_has_outgrown_its_memory_reservation() {
        request(one, 50);

        assertFalse(budget.holdOrWait(request(other, 50), 51, () -> {}));
    }

    @Test
    void slow_reader_is_disconnected_only_when_its_response_memory_is_needed() {
        request(one, 100)
                .send(new Response<>(
                        RangeResponse.getDefaultInstance(),
                        RangeResponse.KVS_FIELD_NUMBER,
                        List.of(Response.of(KeyValue.getDefaultInstance()))));
        passTime();
        assertTrue(one.isOpen());

        request(other, 100);
        passTime();
        assertFalse(one.isOpen());
        assertTrue(other.isOpen());
    }

    @Test
    void reader_of_a_huge_response_is_disconnected_after_the_write_history_has_been_replaced_twice() {
        request(one, 401);
        request(other, 25);
        // The history holds ten revisions, so it counts as replaced when its oldest revision is 1, 12 and 23.
        for (long oldest = 1; oldest <= 23; oldest++) {
            assertTrue(one.isOpen());
            budget.closeOvertakenReaders(oldest, oldest + 10);
            runTasks();
        }

        assertFalse(one.isOpen());
        assertTrue(other.isOpen());
    }

    private Call request(EmbeddedChannel channel, long bytes) {
        Call call = new JsonCall(channel, new Credentials("", "", false, Instant.EPOCH), false);
        if (budget.holdOrWait(call, bytes, () -> admitted.add(call))) {
            admitted.add(call);
        }
        runTasks();
        return call;
    }

    private void release(Call call) {
        budget.release(call);
        runTasks();
    }

    private void passTime() {
        for (int i = 0; i <= ResponseBudget.PROGRESS_SECONDS; i++) {
            budget.closeSlowReaders(false);
        }
        runTasks();
    }

    private void runTasks() {
        one.runPendingTasks();
        other.runPendingTasks();
    }

    private static EmbeddedChannel connection(int port) {
        ChannelOutboundHandlerAdapter neverWrites = new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ReferenceCountUtil.release(message);
            }
        };
        return new EmbeddedChannel(neverWrites) {
            @Override
            protected SocketAddress remoteAddress0() {
                return InetSocketAddress.createUnresolved("client", port);
            }
        };
    }
}
