package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which connection is closed when the limit is exceeded. In each test, only the first connection has permissions.
 */
class BufferLimitTest {

    private final BufferLimit limit = new BufferLimit(100, address(0)::equals, warning -> {});

    @Test
    void many_small_anonymous_connections_do_not_get_an_authorized_client_disconnected() {
        assertEquals(List.of(true, true, false, true, true), openAfterCounting(40, 15, 20, 15, 15));
    }

    @Test
    void client_that_holds_most_of_the_buffer_memory_is_disconnected_even_if_it_is_authorized() {
        assertEquals(List.of(false, true, true), openAfterCounting(60, 25, 25));
    }

    private List<Boolean> openAfterCounting(int... bytes) {
        List<EmbeddedChannel> channels = new ArrayList<>();
        for (int i = 0; i < bytes.length; i++) {
            SocketAddress peer = address(i);
            EmbeddedChannel channel = new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return peer;
                }
            };
            channels.add(channel);
            limit.add(channel);
            BufferLimit.count(channel, bytes[i]);
        }
        channels.forEach(EmbeddedChannel::runPendingTasks);
        return channels.stream().map(EmbeddedChannel::isOpen).toList();
    }

    private static SocketAddress address(int port) {
        return InetSocketAddress.createUnresolved("client", port);
    }
}
