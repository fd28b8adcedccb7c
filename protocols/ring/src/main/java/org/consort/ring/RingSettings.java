package org.consort.ring;

import java.util.List;
import org.consort.View;
import org.consort.spi.Settings;

/**
 * The settings of the ring protocol.
 *
 * @param resilience how many members besides the sequencer must hold a block before it counts as stable; a value above
 *     the size of the group means all members
 * @param windowBytes how many bytes of its own blocks a member may have in flight
 * @param backlogBytes how many bytes a member keeps for bypassed members; 0 if no member is ever bypassed; negative if
 *     the memory budget decides
 */
record RingSettings(int resilience, int windowBytes, long backlogBytes) {

    static final int ALL = RingTopology.MEMBER_LIMIT;
    private static final int DEFAULT_WINDOW_BYTES = 1 << 20;
    private static final int MIN_WINDOW_BYTES = 1 << 12;
    private static final int MAX_WINDOW_BYTES = 1 << 26;
    private static final long DEFAULT_BACKLOG_BYTES = 1L << 26;
    private static final long MAX_BACKLOG_BYTES = 1L << 32;

    private static final long FROM_BUDGET = -1;

    static RingSettings of(Settings settings) {
        settings.allow(List.of("resilience", "window.bytes", "backlog.bytes"));
        return new RingSettings(
                (int) settings.number("resilience", ALL, 0, ALL),
                (int) settings.number("window.bytes", DEFAULT_WINDOW_BYTES, MIN_WINDOW_BYTES, MAX_WINDOW_BYTES),
                settings.number("backlog.bytes", FROM_BUDGET, 0, MAX_BACKLOG_BYTES));
    }

    /**
     * Returns the maximum size of the backlog. This is the configured size if there is one, and otherwise the default
     * size, capped by the memory budget.
     */
    long backlogLimitBytes(long budgetBytes) {
        return backlogBytes == FROM_BUDGET ? Math.min(DEFAULT_BACKLOG_BYTES, budgetBytes) : backlogBytes;
    }

    /**
     * Throws an exception if the resilience is so low that a view could be formed without any member that holds some
     * stable block.
     */
    void checkSafeFor(View view) {
        if (!Quorum.isSafe(view.policy(), view.size(), resilience)) {
            throw new IllegalArgumentException("ring.resilience = " + resilience + " is unsafe for " + view.size()
                    + " members under policy " + view.policy() + ": a majority of "
                    + Quorum.majorityOf(view.size())
                    + " could lack a block that was delivered; set it to at least "
                    + (view.size() - Quorum.majorityOf(view.size())));
        }
    }
}
