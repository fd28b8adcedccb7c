package org.consort;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The result of a successful stack change, after which the group runs on the requested stack. */
public final class StackChangeResult {

    private final long epoch;
    private final long lastIndex;
    private final long timeline;
    private final List<String> missing;

    /** Copies the list. */
    @Provisional
    public StackChangeResult(long epoch, long lastIndex, long timeline, List<String> missing) {
        this.epoch = epoch;
        this.lastIndex = lastIndex;
        this.timeline = timeline;
        this.missing = List.copyOf(missing);
    }

    /** Returns the number of the epoch that the stack change has started. */
    public long epoch() {
        return epoch;
    }

    /** Index of the last entry of the previous epoch. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The {@linkplain View#timeline timeline} of the views from now on; a forced change starts a new one. */
    public long timeline() {
        return timeline;
    }

    /**
     * Returns the names of the members and voters that a forced change could not reach, or whose log could not be read
     * because of a faulty protocol. The list is empty for a change that was not forced. Entries after {@code lastIndex}
     * that only these members had are no longer in the group's log, even if they were acknowledged. When such a member
     * returns, it keeps those entries in its log on disk or in a rescue file.
     */
    public List<String> missing() {
        return missing;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StackChangeResult that
                && epoch == that.epoch
                && lastIndex == that.lastIndex
                && timeline == that.timeline
                && missing.equals(that.missing);
    }

    @Override
    public int hashCode() {
        return Objects.hash(epoch, lastIndex, timeline, missing);
    }

    @Override
    public String toString() {
        return "StackChangeResult[epoch=%s, lastIndex=%s, timeline=%s, missing=%s]"
                .formatted(epoch, lastIndex, timeline, missing);
    }
}
