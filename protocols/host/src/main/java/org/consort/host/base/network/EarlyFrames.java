package org.consort.host.base.network;

import java.util.ArrayList;
import java.util.List;
import org.consort.spi.Slab;

/**
 * Protocol frames that arrived before this member has started the instance of their epoch: their sender is ahead.
 * Group's thread.
 */
public final class EarlyFrames {

    /** Receives a frame; the slab is borrowed. */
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

    /** Keeps a frame; false if there is no room. */
    public boolean add(FrameOrigin frame, Slab slab, int offset, int length) {
        if (bytes + length > limitBytes) {
            return false;
        }
        bytes += length;
        frames.add(new Early(frame, slab.retain(), offset, length));
        return true;
    }

    /**
     * Passes on all frames in the order of their arrival; those that are still early come back through {@link #add}.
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
