package org.consort.host.kernel.peers;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The host's own frames to one peer that its link had no room for. Only the newest of each kind is kept: each frame
 * describes the current state, or is repeated. So the outbox is bounded by the number of kinds. A kind keeps its turn
 * when a newer frame replaces an older one: otherwise the kinds that are sent most often would starve the others.
 * Group's thread.
 */
public final class Outbox {

    /**
     * A frame that waits.
     *
     * @param untilNanos when the frame is out of date
     */
    record QueuedFrame(int kind, byte[] body, long untilNanos) {}

    private final Map<Integer, QueuedFrame> waiting = new LinkedHashMap<>();

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void put(QueuedFrame frame) {
        waiting.put(frame.kind(), frame);
    }

    /** The next frame to send. */
    Optional<QueuedFrame> first() {
        return waiting.values().stream().findFirst();
    }

    void remove(QueuedFrame frame) {
        waiting.remove(frame.kind());
    }

    /** The link broke: the next one starts with the state at that time. */
    public void clear() {
        waiting.clear();
    }
}
