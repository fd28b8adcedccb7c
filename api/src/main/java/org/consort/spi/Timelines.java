package org.consort.spi;

import org.consort.Provisional;
import org.consort.View;

/**
 * Creates and interprets the IDs of {@linkplain View#timeline timelines}. The upper six bits of an ID count how often
 * the group was forced. To applications, an ID is opaque.
 */
@Provisional
public final class Timelines {

    private static final int FORCES_SHIFT = 58;
    private static final long DRAWN = (1L << FORCES_SHIFT) - 1;

    private Timelines() {}

    /**
     * Returns how often the group had been forced when this timeline began. When two timelines meet, the one with the
     * greater count wins.
     */
    public static int forces(long timeline) {
        return (int) (timeline >>> FORCES_SHIFT);
    }

    /**
     * The time at which a timeline began, in milliseconds since 1970. It has no meaning for a side of a partition under
     * {@link View.Policy#LAST_SURVIVOR}.
     */
    public static long startMillis(long timeline) {
        return (timeline & DRAWN) >>> Short.SIZE;
    }

    /**
     * Whether the group was bootstrapped, restored, forced or continued from an older copy between the previous
     * timeline and that of the view. It may then have lost entries, and its timeline has a {@linkplain #startMillis
     * time}. Under {@link View.Policy#LAST_SURVIVOR}, a timeline that was not forced counts as a side of a partition.
     *
     * @param previousTimeline 0 if there was none
     */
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
    public static long forced(long timeline, long drawn) {
        if (forces(timeline) == forces(~0L)) {
            throw new IllegalStateException("a timeline can be forced at most " + forces(timeline) + " times");
        }
        return sibling(timeline + (1L << FORCES_SHIFT), drawn);
    }
}
