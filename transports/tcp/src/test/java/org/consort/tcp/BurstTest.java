package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.testkit.transport.RecordingHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how often a burst ends. */
class BurstTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);

    private final TcpTransport left = Nodes.open(Map.of());
    private final TcpTransport right = Nodes.open(Map.of());
    private final RecordingHandler atA = Nodes.recorder();
    private final Channel a = left.open(request(A), atA);

    @AfterEach
    void close() {
        left.close();
        right.close();
    }

    private static ChannelRequest request(MemberId self) {
        return new ChannelRequest("g", self, 1000, 50_000_000);
    }

    private void link(RecordingHandler atB) {
        Channel b = right.open(request(B), atB);
        a.thread().execute(() -> a.connect(B, right.address()));
        b.thread().execute(() -> b.connect(A, left.address()));
        atA.until("up b#1");
        atB.until("up a#1");
    }

    @Test
    void frame_that_is_answered_ends_one_burst() {
        CompletableFuture<Integer> ends = new CompletableFuture<>();
        link(new RecordingHandler(Nodes.AWAIT) {
            private final CompletableFuture<Channel> own = new CompletableFuture<>();

            @Override
            public void opened(Channel channel) {
                own.complete(channel);
            }

            @Override
            public void frame(MemberId from, Slab slab, int offset, int length) {
                Channel b = own.join();
                int before = bursts();
                b.offer(A, new Frame().putByte(2));
                b.thread().execute(() -> ends.complete(bursts() - before));
            }
        });

        a.thread().execute(() -> a.offer(B, new Frame().putByte(1)));

        assertEquals(1, ends.join());
    }
}
