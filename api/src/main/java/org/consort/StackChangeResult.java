package org.consort;

import java.util.List;

/**
 * The group runs on the requested stack.
 *
 * @param epoch the new epoch
 * @param lastIndex index of the last entry of the previous epoch
 * @param timeline the {@linkplain View#timeline timeline} of the views from now on; a forced change starts a new one
 * @param missing names of the members and voters that a forced change could not reach, or whose log a faulty protocol
 *     could not read; otherwise empty. Entries after {@code lastIndex} that only they had are no longer in the log,
 *     even if they were acknowledged. Members that return keep those entries, in their logs on disk or in rescue files
 */
public record StackChangeResult(long epoch, long lastIndex, long timeline, List<String> missing) {

    /** Copies the list. */
    public StackChangeResult {
        missing = List.copyOf(missing);
    }
}
