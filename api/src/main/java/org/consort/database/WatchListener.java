package org.consort.database;

import java.util.List;

/** Receives the changes to the rows of a {@link Watch}, in log order. Called on the group's callback thread. */
public interface WatchListener {

    /**
     * Reports all events in the range that one write, transaction or expiry has caused.
     *
     * @param revision the revision of the write; greater than that of the previous call
     */
    void changed(long revision, List<RowEvent> events);

    /**
     * Reports that the listener may have missed events, because the revisions after {@code after}, up to and including
     * {@code to}, were compacted. The watch continues after the compacted revisions. A snapshot at revision {@code to}
     * or later shows the current rows.
     *
     * @param after the last revision up to which the listener was notified of everything; may be {@code to} or greater
     *     if this node has adopted the state of another part of the group
     * @param to the last revision that is not reported
     */
    void compacted(long after, long to);
}
