package org.consort.links;

import java.util.concurrent.atomic.LongAdder;
import org.consort.Statistics;

/** A transport's counters since it opened. Written by all loops, read from any thread. */
public class TransportCounters {

    public final LongAdder framesIn = new LongAdder();
    public final LongAdder bytesIn = new LongAdder();
    public final LongAdder framesOut = new LongAdder();
    public final LongAdder bytesOut = new LongAdder();
    public final LongAdder busyOffers = new LongAdder();
    public final LongAdder linksIn = new LongAdder();
    public final LongAdder linksOut = new LongAdder();
    public final LongAdder linksBroken = new LongAdder();
    public final LongAdder dials = new LongAdder();
    public final LongAdder evidence = new LongAdder();
    public final LongAdder reports = new LongAdder();
    public final LongAdder goodbyes = new LongAdder();
    public final LongAdder badFrames = new LongAdder();
    public final LongAdder truncatedFrames = new LongAdder();
    public final LongAdder badHandshakes = new LongAdder();
    public final LongAdder lateHandshakes = new LongAdder();
    public final LongAdder refusedHandshakes = new LongAdder();
    public final LongAdder deniedHandshakes = new LongAdder();
    public final LongAdder overLimit = new LongAdder();
    public final LongAdder receiveBuffers = new LongAdder();
    public final LongAdder handlerErrors = new LongAdder();

    /** Creates counters that are all 0. */
    public TransportCounters() {}

    /** Counts a frame of this length that was received. */
    public final void received(int bytes) {
        framesIn.increment();
        bytesIn.add(bytes);
    }

    /** Counts a frame of this length that was sent. */
    public final void sent(int bytes) {
        framesOut.increment();
        bytesOut.add(bytes);
    }

    /** Returns the values of all counters as named statistics. */
    public final Statistics read() {
        Statistics.Builder all = Statistics.builder();
        all.put("frames.in", framesIn.sum());
        all.put("bytes.in", bytesIn.sum());
        all.put("frames.out", framesOut.sum());
        all.put("bytes.out", bytesOut.sum());
        all.put("offers.busy", busyOffers.sum());
        all.put("links.in", linksIn.sum());
        all.put("links.out", linksOut.sum());
        all.put("links.broken", linksBroken.sum());
        all.put("dials", dials.sum());
        all.put("evidence", evidence.sum());
        all.put("reports", reports.sum());
        all.put("goodbyes", goodbyes.sum());
        all.put("frames.bad", badFrames.sum());
        all.put("frames.truncated", truncatedFrames.sum());
        all.put("handshakes.bad", badHandshakes.sum());
        all.put("handshakes.late", lateHandshakes.sum());
        all.put("handshakes.refused", refusedHandshakes.sum());
        all.put("handshakes.denied", deniedHandshakes.sum());
        all.put("connections.over.limit", overLimit.sum());
        all.put("receive.buffers", receiveBuffers.sum());
        all.put("handler.errors", handlerErrors.sum());
        addStatistics(all);
        return all.build();
    }

    /** Adds the counters that only this type of transport has. */
    protected void addStatistics(Statistics.Builder into) {}
}
