package org.consort.spi;

import org.consort.Provisional;
import org.consort.View;

/**
 * Creates and interprets the IDs of {@linkplain View#timeline timelines}. The upper six bits of an ID count how often
 * the group was forced. To applications, an ID is opaque.
 */
public final class Timelines {

    private static final int FORCES_SHIFT = 58;
    private static final long DRAWN = (1L << FORCES_SHIFT) - 1;

    private Timelines() {}

    /**
     * Returns how often the group had been forced when this timeline began. When members of two timelines reconnect,
     * the timeline with the greater count takes precedence.
     */
    @Provisional
    public static int forces(long timeline) {
        return (int) (timeline >>> FORCES_SHIFT);
    }

    /**
     * Returns the time at which a timeline began, in milliseconds since 1970. The result is meaningless for a timeline
     * that was started by one side of a partition under {@link View.Policy#LAST_SURVIVOR}.
     */
    @Provisional
    public static long startMillis(long timeline) {
        return (timeline & DRAWN) >>> Short.SIZE;
    }

    /**
     * Returns true if the group was bootstrapped, restored, forced or continued from an older copy between the previous
     * timeline and the view's timeline. In that case the group may have lost entries, and the view's timeline has a
     * valid {@linkplain #startMillis start time}. Under {@link View.Policy#LAST_SURVIVOR}, a new timeline that was not
     * forced is treated as one side of a partition, and not as a restart.
     *
     * @param previousTimeline 0 if there was none
     */
    @Provisional
    public static boolean restartsAfter(View view, long previousTimeline) {
        long timeline = view.timeline();
        boolean isSide = view.number() > 1
                && view.policy() == View.Policy.LAST_SURVIVOR
                && forces(timeline) == forces(previousTimeline);
        return previousTimeline == 0 || timeline != previousTimeline && !isSide;
    }

    /**
     * Returns a new timeline ID from random bits, with the same force count as the given timeline. Used by protocols.
     */
    public static long sibling(long timeline, long drawn) {
        return timeline & ~DRAWN | drawn & DRAWN;
    }

    /**
     * Returns a new timeline ID from random bits, with a force count one greater than that of the given timeline. Used
     * by the host.
     *
     * @throws IllegalStateException if the force count would overflow; the group must then be bootstrapped again
     */
    @Provisional
    public static long forced(long timeline, long drawn) {
        if (forces(timeline) == forces(~0L)) {
            throw new IllegalStateException("a timeline can be forced at most " + forces(timeline) + " times");
        }
        return sibling(timeline + (1L << FORCES_SHIFT), drawn);
    }
}
