package org.consort.links;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Waits until all outgoing links of a group have sent their queued data. A link that does not finish within the timeout
 * for goodbye messages is closed.
 */
final class SendDrain {

    private final List<OutboundLink> links = new ArrayList<>();
    private final LinkEventLoop loop;
    private final int timeoutMillis;
    private Runnable done = () -> {};
    private int waiting;

    SendDrain(Collection<LinkPeer> peers, int timeoutMillis, LinkEventLoop loop) {
        this.loop = loop;
        this.timeoutMillis = timeoutMillis;
        for (LinkPeer peer : peers) {
            OutboundLink link = peer.outbound();
            if (link != null) {
                links.add(link);
            }
        }
    }

    /** Starts to drain the links, and runs the task when no link holds a slab any more. */
    void whenDone(Runnable next) {
        done = next;
        waiting = 1 + links.size();
        links.forEach(link -> link.whenDrained(this::countDown));
        if (waiting > 1) {
            loop.schedule(this::giveUp, TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        }
        countDown();
    }

    private void countDown() {
        if (--waiting == 0) {
            // Defer the task, because a link that has broken releases its memory one iteration later.
            loop.execute(() -> loop.execute(done));
        }
    }

    private void giveUp() {
        if (waiting > 0) {
            links.forEach(link -> link.breakLink("the peer did not read the queued data in time"));
        }
    }
}
