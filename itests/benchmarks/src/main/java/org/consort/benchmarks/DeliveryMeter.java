package org.consort.benchmarks;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts, checks and times the deliveries of one member. No lock is needed, because a product delivers messages one at
 * a time. Other threads must read {@link #total} first, which makes all earlier writes visible to them.
 */
final class DeliveryMeter implements ProductAdapter.Sink {

    private final int self;
    private final SendWindow window;
    private final OrderCheck order;
    private final FailureLog log;
    private final GapLog gaps = new GapLog();
    private final Work work;
    private final Latencies latencies = new Latencies();
    private final AtomicLong total = new AtomicLong();
    private long own;

    DeliveryMeter(MemberLocation location, SendWindow window, Work work) {
        this.self = location.index();
        this.window = window;
        this.order = new OrderCheck(location.members());
        this.work = work;
        this.log = new FailureLog(work == Work.FAIL);
    }

    @Override
    public void deliver(byte[] buffer, int offset, int length) {
        int sender = MessageHeader.sender(buffer, offset);
        long count = order.next(sender, MessageHeader.sequence(buffer, offset));
        if (work == Work.FAIL) {
            log.add(MessageHeader.sentNanos(buffer, offset));
        } else if (work == Work.SWITCH) {
            gaps.delivered(System.nanoTime());
        }
        if (sender == self) {
            latencies.record(System.nanoTime() - MessageHeader.sentNanos(buffer, offset));
            own++;
            total.set(count);
            window.delivered(own);
        } else {
            total.set(count);
        }
    }

    /** Returns the number of delivered messages from all senders. */
    long total() {
        return total.get();
    }

    OrderCheck order() {
        return order;
    }

    GapLog gaps() {
        return gaps;
    }

    FailureLog log() {
        return log;
    }

    /** Returns the latencies of this member's own messages, from submission to delivery. */
    Latencies latencies() {
        return latencies;
    }
}
