package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel.Offer;
import org.junit.jupiter.api.Test;

/**
 * Tests back pressure. When a receiver is slow, offers return BUSY, and the sender uses no more memory than its bounded
 * queue.
 */
public interface FlowContract extends UsesTestBed {

    /**
     * Returns the limit on queued bytes. If the receiver does not read, offers must return BUSY before this many bytes
     * are queued.
     */
    private static long queueAtMostBytes() {
        return 256L << 20;
    }

    @Test
    default void offers_return_busy_while_the_receiver_stalls_and_the_link_becomes_writable_when_it_recovers() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        CountDownLatch recovered = new CountDownLatch(1);
        AtomicInteger received = new AtomicInteger();
        b.take((from, slab, offset, length) -> {
            Await.latch(recovered);
            received.incrementAndGet();
            bed().await().signal();
        });
        int size = 64 * 1024;
        Slab slab = Slab.of(ByteBuffer.allocateDirect(size));
        int accepted = 0;
        // Repeat while the link becomes writable again, because the first BUSY may occur before the buffers between the
        // two ends are full.
        while (a.call(() -> a.channel().isWritable(b.id()))) {
            while (a.offer(b.id(), new Frame().putRange(slab, 0, size)) == Offer.ACCEPTED) {
                accepted++;
                assertTrue((long) accepted * size < queueAtMostBytes(), "the queue is bounded");
            }
        }
        recovered.countDown();
        a.until("writable b#1");
        bed().await().until("the link has room", () -> a.call(() -> a.channel().isWritable(b.id())));
        int sent = accepted;
        bed().await().until("all that was accepted arrives", () -> received.get() == sent);
        bed().await().until("only the owner holds the slab", () -> a.call(slab::holders) == 1);
    }

    @Test
    default void stalled_receiver_does_not_block_links_to_other_members() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        TestMember c = bed().member("c");
        a.link(b);
        a.link(c);
        CountDownLatch recovered = new CountDownLatch(1);
        b.take((from, slab, offset, length) -> Await.latch(recovered));
        Slab slab = Slab.of(ByteBuffer.allocateDirect(64 * 1024));
        while (a.offer(b.id(), new Frame().putRange(slab, 0, 64 * 1024)) == Offer.ACCEPTED) {
            assertEquals(0, a.count("down"));
        }
        assertEquals(Offer.ACCEPTED, a.offerText(c, "you are not stalled"));
        c.untilFrames(1);
        recovered.countDown();
        a.until("writable b#1");
    }

    @Test
    default void link_disconnected_under_back_pressure_releases_its_slabs_and_can_reconnect() {
        TestMember a = bed().member("a");
        TestMember b = bed().member("b");
        a.link(b);
        CountDownLatch recovered = new CountDownLatch(1);
        b.take((from, slab, offset, length) -> Await.latch(recovered));
        Slab slab = Slab.of(ByteBuffer.allocateDirect(64 * 1024));
        while (a.offer(b.id(), new Frame().putRange(slab, 0, 64 * 1024)) == Offer.ACCEPTED) {
            assertEquals(0, a.count("down"));
        }
        a.runOnChannel(open -> {
            open.disconnect(b.id());
            open.connect(b.id(), b.address());
        });
        bed().await().until("only the owner holds the slab", () -> a.call(slab::holders) == 1);
        recovered.countDown();
        a.until("up b#1", 2);
        assertEquals(Offer.ACCEPTED, a.offerText(b, "again"));
    }
}
