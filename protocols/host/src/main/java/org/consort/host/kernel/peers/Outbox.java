package org.consort.host.kernel.peers;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Queues the host's own frames to one peer while its link has no room for them. Only the newest frame of each kind is
 * kept, because each frame describes the current state or is repeated anyway. So the outbox is bounded by the number of
 * kinds. A newer frame takes the position of the frame that it replaces, because the most frequent kinds would
 * otherwise starve the other kinds. Used on the group's thread.
 */
public final class Outbox {

    /**
     * A frame that waits for room on the link.
     *
     * @param untilNanos the time at which the frame is stale and is dropped
     */
    record QueuedFrame(int kind, byte[] body, long untilNanos) {}

    private final Map<Integer, QueuedFrame> waiting = new LinkedHashMap<>();

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void put(QueuedFrame frame) {
        waiting.put(frame.kind(), frame);
    }

    /** Returns the next frame to send, if any. */
    Optional<QueuedFrame> first() {
        return waiting.values().stream().findFirst();
    }

    void remove(QueuedFrame frame) {
        waiting.remove(frame.kind());
    }

    /**
     * Discards all queued frames because the link has broken. The next link starts with fresh frames for the state at
     * that time.
     */
    public void clear() {
        waiting.clear();
    }
}
