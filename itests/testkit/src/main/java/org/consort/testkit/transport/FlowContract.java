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

/** Backpressure: a slow receiver makes offers BUSY, and takes no memory beyond the queue. */
public interface FlowContract extends UsesTestBed {

    /** Offers must be BUSY before this many bytes wait for a receiver that accepts none. */
    private static long queueAtMostBytes() {
        return 256L << 20;
    }

    @Test
    default void a_stalled_receiver_makes_offers_busy_and_a_recovered_one_writable() {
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
        // The first BUSY may come before the buffers between the two ends are full.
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
    default void a_stalled_receiver_slows_no_other() {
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
    default void a_link_that_breaks_while_busy_can_be_used_again() {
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
