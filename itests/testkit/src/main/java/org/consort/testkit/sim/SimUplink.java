package org.consort.testkit.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * A network interface with limited bandwidth. Links with pending data are served round-robin, a few packets at a time,
 * like competing TCP connections.
 */
final class SimUplink {

    private static final int TURN_BYTES = 4096;

    private static final class Transmission {
        int leftBytes;
        final Runnable whenSent;

        Transmission(int bytes, Runnable whenSent) {
            this.leftBytes = bytes;
            this.whenSent = whenSent;
        }
    }

    private final VirtualClock clock;
    private final long bytesPerSecond;
    private final Map<SimLink, Deque<Transmission>> queues = new IdentityHashMap<>();

    /** The queues of the links that have pending data, in round-robin order. The first queue is being served. */
    private final Deque<Deque<Transmission>> turns = new ArrayDeque<>();

    SimUplink(VirtualClock clock, long bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
    }

    void send(SimLink link, int bytes, Runnable whenSent) {
        Deque<Transmission> queue = queues.computeIfAbsent(link, first -> new ArrayDeque<>());
        queue.addLast(new Transmission(bytes, whenSent));
        if (queue.size() == 1) {
            turns.addLast(queue);
            if (turns.size() == 1) {
                beginTurn();
            }
        }
    }

    private void beginTurn() {
        Transmission next = turns.getFirst().getFirst();
        int bytes = Math.min(TURN_BYTES, next.leftBytes);
        next.leftBytes -= bytes;
        clock.after(bytes * 1_000L * VirtualClock.MILLI / bytesPerSecond, this::endTurn);
    }

    private void endTurn() {
        Deque<Transmission> queue = turns.removeFirst();
        if (queue.getFirst().leftBytes == 0) {
            queue.removeFirst().whenSent.run();
        }
        if (!queue.isEmpty()) {
            turns.addLast(queue);
        }
        if (!turns.isEmpty()) {
            beginTurn();
        }
    }
}
