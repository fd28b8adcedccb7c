package org.consort.host.durable.recovery;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.consort.VoterId;

/**
 * Passes a pending decision of {@link OverwriteWarning} from one incarnation of this node's member to the next. A
 * leader that wakes up from a long pause has its last entries overwritten, and learns of its exclusion a moment later,
 * before it can decide whether those entries need a review.
 */
public final class PendingOverwrites {

    /**
     * For each other voter, the ID of its process when the overwritten entries were written. Used on the group's
     * thread.
     */
    final Map<VoterId, String> witnesses = new HashMap<>();

    /** The names of the files that wait for the decision. Used on the storage executor. */
    final Queue<String> files = new ArrayDeque<>();
}
