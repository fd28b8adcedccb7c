package org.consort.memory;

import java.util.List;

/** Is notified of writes to the range of a {@link RegionWatch}, in the order of the log. Called on the group's callback thread. */
public interface RegionListener {

    /**
     * One entry has written to the range: all its changes there, in one call.
     *
     * @param index of the entry; greater than that of the previous call
     * @param changes in the order of the entry; where two overlap, the later one counts
     */
    void changed(long index, List<MemoryEvent> changes);

    /**
     * The listener was too slow, or this node was out of the group: writes after one index, up to and including another, are
     * not reported. The watch continues after them. Reading the range now shows at least all of these writes.
     *
     * @param after the last index up to which the listener was notified of everything; may be {@code to} or
     *     greater if this node has adopted the state of another part of the group
     * @param to the last index that is not reported
     */
    void compacted(long after, long to);

    /** The region was dropped. If a region of the same name is created later, the watch continues with that. */
    default void dropped(long index) {}
}
