package org.consort.scheduler.node;

import java.time.Duration;
import java.util.List;
import org.consort.spi.Settings;

/**
 * How many jobs a member runs and remembers.
 *
 * @param slots how many jobs run here at once; 0 for none
 * @param unprotected whether jobs run here although everybody could join the group
 * @param history how many finished jobs without files the group remembers
 * @param reserveBytes how much of the disk archives leave free
 * @param inputBytes the size of the largest input
 * @param absence how long an attempt outlasts the exclusion of a silent member
 */
record Capacity(int slots, boolean unprotected, int history, long reserveBytes, long inputBytes, Duration absence) {

    static final long RESERVE_BYTES = 256 << 20;
    static final long INPUT_BYTES = 16L << 30;
    static final long ABSENCE_MILLIS = 20_000;
    static final List<String> KEYS = List.of(
            "group",
            "slots",
            "unprotected",
            "history",
            "disk.reserve.bytes",
            "input.limit.bytes",
            "absence.timeout.ms");

    private static final int HISTORY = 1000;
    private static final int MAX_HISTORY = 2000;
    private static final int MAX_SLOTS = 10_000;

    /** With the defaults for the input and for absences. */
    Capacity(int slots, boolean unprotected, int history, long reserveBytes) {
        this(slots, unprotected, history, reserveBytes, INPUT_BYTES, Duration.ofMillis(ABSENCE_MILLIS));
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
