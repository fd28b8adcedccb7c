package org.consort.memory;

import java.util.List;

/** Receives the writes to the range of a {@link RegionWatch}, in log order. Called on the group's callback thread. */
public interface RegionListener {

    /**
     * Reports all changes that one entry has made in the range.
     *
     * @param index the index of the entry; greater than that of the previous call
     * @param changes the changes in the entry's order; where two overlap, the later one applies
     */
    void changed(long index, List<MemoryEvent> changes);

    /**
     * Reports that the listener missed the writes after index {@code after}, up to and including {@code to}. This
     * happens if the listener is too slow, or if this node was out of the group. The watch continues after the missed
     * writes. Reading the range now shows at least all of these writes.
     *
     * @param after the last index up to which the listener was notified of everything; may be {@code to} or greater if
     *     this node has adopted the state of another part of the group
     * @param to the last index that is not reported
     */
    void compacted(long after, long to);

    /**
     * Called when the region has been dropped. If a region of the same name is created later, the watch continues with
     * the new region.
     */
    default void dropped(long index) {}
}
