package org.consort.scheduler.node;

import java.time.Duration;
import java.util.List;
import org.consort.spi.Settings;

/**
 * The scheduler's settings, which limit how many jobs a member runs and how much it stores.
 *
 * @param slots how many jobs may run at this member at the same time; 0 for none
 * @param unprotected whether this member runs jobs even if the group is unprotected, so that anyone could join it
 * @param uncontained whether this member runs jobs even if they can't get namespaces
 * @param history how many finished jobs without files the group keeps
 * @param reserveBytes how much disk space must stay free when archives are stored
 * @param inputBytes the maximum size of an input
 * @param absence how long an attempt is kept after its member was excluded for being silent
 */
record Capacity(
        int slots,
        boolean unprotected,
        boolean uncontained,
        int history,
        long reserveBytes,
        long inputBytes,
        Duration absence) {

    static final long RESERVE_BYTES = 256 << 20;
    static final long INPUT_BYTES = 16L << 30;
    static final long ABSENCE_MILLIS = 20_000;
    static final List<String> KEYS = List.of(
            "group",
            "slots",
            "unprotected",
            "uncontained",
            "history",
            "disk.reserve.bytes",
            "input.limit.bytes",
            "absence.timeout.ms");

    private static final int HISTORY = 1000;
    private static final int MAX_HISTORY = 2000;
    private static final int MAX_SLOTS = 10_000;

    /** Allows jobs without namespaces, and uses the defaults for the input size limit and the absence timeout. */
    Capacity(int slots, boolean unprotected, int history, long reserveBytes) {
        this(slots, unprotected, true, history, reserveBytes, INPUT_BYTES, Duration.ofMillis(ABSENCE_MILLIS));
    }

    /**
     * Parses the settings. By default, there is one slot for each processor.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    static Capacity of(Settings settings) {
        return new Capacity(
                (int) settings.number("slots", Runtime.getRuntime().availableProcessors(), 0, MAX_SLOTS),
                settings.flag("unprotected", false),
                settings.flag("uncontained", false),
                (int) settings.number("history", HISTORY, 1, MAX_HISTORY),
                settings.number("disk.reserve.bytes", RESERVE_BYTES, 0, Long.MAX_VALUE),
                settings.number("input.limit.bytes", INPUT_BYTES, 0, Long.MAX_VALUE),
                Duration.ofMillis(settings.number(
                        "absence.timeout.ms",
                        ABSENCE_MILLIS,
                        0,
                        Duration.ofHours(1).toMillis())));
    }
}
