package org.consort.scheduler.node;

import org.consort.spi.Settings;

/**
 * How many jobs a member runs and remembers.
 *
 * @param slots how many jobs run here at once; 0 for none
 * @param unprotected whether jobs run here although everybody could join the group
 * @param history how many finished jobs the group remembers
 * @param reserveBytes how much of the disk checkpoints leave free
 */
record Capacity(int slots, boolean unprotected, int history, long reserveBytes) {

    static final long RESERVE_BYTES = 256 << 20;

    private static final int HISTORY = 1000;
    private static final int MAX_HISTORY = 2000;
    private static final int MAX_SLOTS = 10_000;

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
                settings.number("disk.reserve.bytes", RESERVE_BYTES, 0, Long.MAX_VALUE));
    }
}
