package org.consort.host.base.network;

import java.util.ArrayList;
import java.util.List;
import org.consort.spi.Slab;

/**
 * A bounded buffer for protocol frames that arrive before this member has started the protocol instance of their epoch.
 * That happens when their sender is ahead of this member. Runs on the group's thread.
 */
public final class EarlyFrames {

    /** Receives a buffered frame. The slab is only borrowed for the duration of the call. */
    public interface FrameConsumer {
        void accept(FrameOrigin frame, Slab slab, int offset, int length);
    }

    private record Early(FrameOrigin frame, Slab slab, int offset, int length) {}

    private final long limitBytes;
    private final List<Early> frames = new ArrayList<>();
    private long bytes;

    public EarlyFrames(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Buffers a frame. Returns false if the buffer is full. */
    public boolean add(FrameOrigin frame, Slab slab, int offset, int length) {
        if (bytes + length > limitBytes) {
            return false;
        }
        bytes += length;
        frames.add(new Early(frame, slab.retain(), offset, length));
        return true;
    }

    /**
     * Passes on all buffered frames in the order of their arrival, and empties the buffer. The consumer may
     * {@link #add} frames again that are still too early.
     */
    public void replay(FrameConsumer to) {
        List<Early> waiting = List.copyOf(frames);
        frames.clear();
        bytes = 0;
        for (Early early : waiting) {
            to.accept(early.frame(), early.slab(), early.offset(), early.length());
            early.slab().release();
        }
    }

    public void close() {
        replay((frame, slab, offset, length) -> {});
    }
}
