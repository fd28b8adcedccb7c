package org.consort.database;

import java.util.List;

/** Is notified of the changes to the rows of a {@link Watch}, in the order of the log. Called on the group's callback thread. */
public interface WatchListener {

    /**
     * One write, transaction or expiry: all its events in the range, in one call.
     *
     * @param revision of the write; greater than that of the previous call
     */
    void changed(long revision, List<RowEvent> events);

    /**
     * The events after one revision, up to and including another, are no longer kept: the listener may have missed some. The
     * watch continues after them. A reading at revision {@code to} or later shows the current rows.
     *
     * @param after the last revision up to which the listener was notified of everything; may be {@code to} or greater if this
     *     node has adopted the state of another part of the group
     * @param to the last revision that is not reported
     */
    void compacted(long after, long to);
}
