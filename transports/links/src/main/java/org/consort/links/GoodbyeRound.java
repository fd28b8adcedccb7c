package org.consort.links;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Closes all links of a group gracefully, in both directions. It sends a goodbye message on each link, so that no peer
 * mistakes the closed port for a crash, and waits for the acknowledgements, up to a timeout.
 */
final class GoodbyeRound {

    private final List<OutboundLink> outbound = new ArrayList<>();
    private final List<InboundLink> inbound = new ArrayList<>();
    private final LinkEventLoop loop;
    private final int timeoutMillis;
    private Runnable done = () -> {};
    private int waiting;

    GoodbyeRound(Collection<LinkPeer> peers, int timeoutMillis, LinkEventLoop loop) {
        this.loop = loop;
        this.timeoutMillis = timeoutMillis;
        for (LinkPeer peer : peers) {
            InboundLink in = peer.inbound();
            if (in != null) {
                inbound.add(in);
            }
            OutboundLink out = peer.giveUpOutbound();
            if (out != null) {
                outbound.add(out);
            }
        }
    }

    /** Sends the goodbye messages, and runs the task when all links are closed. */
    void whenDone(Runnable next) {
        done = next;
        waiting = 1 + outbound.size() + inbound.size();
        outbound.forEach(link -> link.sendGoodbye(this::countDown));
        inbound.forEach(link -> link.sendGoodbye(this::countDown));
        if (waiting > 1) {
            loop.schedule(this::giveUp, TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        }
        countDown();
    }

    private void countDown() {
        if (--waiting == 0) {
            done.run();
        }
    }

    private void giveUp() {
        outbound.forEach(OutboundLink::drop);
        inbound.forEach(InboundLink::drop);
    }
}
