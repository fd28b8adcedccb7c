package org.consort.host.base.metrics;

import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.consort.ProtocolStack;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Measures how long a stack change interrupts this member's deliveries. The pause is the longest time between two
 * consecutive blocks, from the proposal to the first block of the new epoch. That block exists even if no application
 * submits anything, because the host of every member submits one. Runs on the group's thread.
 */
public final class PauseMeter {

    private static final Logger LOG = PlainTextLogger.of(PauseMeter.class);
    private static final long LONG_NANOS = 1_000_000_000L;

    /** A change of the stack, and its position in the log. */
    public record Change(long epoch, long index, ProtocolStack stack, ProtocolStack was) {}

    private final String group;
    private final ObjLongConsumer<Change> measured;
    private Optional<Change> made = Optional.empty();
    private boolean watching;
    private boolean warned;
    private long lastNanos;
    private long longestNanos;

    /** @param measured receives each change with the length of its pause in nanoseconds, on the group's thread */
    public PauseMeter(String group, ObjLongConsumer<Change> measured) {
        this.group = group;
        this.measured = measured;
    }

    /** Starts measuring. Called when a proposal to change the stack is delivered. */
    public void proposed(long nowNanos) {
        if (!watching) {
            watching = true;
            lastNanos = nowNanos;
            longestNanos = 0;
        }
    }

    /** Stops measuring because a proposal was refused or dropped, unless an earlier change is still being measured. */
    public void abandoned() {
        watching = made.isPresent();
    }

    /** Records that the new epoch has started at this member. The measurement ends with the epoch's first block. */
    public void changed(Change change) {
        made = Optional.of(change);
        warned = false;
    }

    /** Returns true while a pause is being measured, so that {@link #delivered} has to be called for each block. */
    public boolean isWatching() {
        return watching;
    }

    /** Returns true if a new epoch has started, and nothing has been delivered for a long time. */
    public boolean isPaused() {
        return made.isPresent() && warned;
    }

    /**
     * Updates the measurement before a block is delivered. At the first block of the new epoch, reports and logs the
     * pause.
     */
    public void delivered(long nowNanos) {
        longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
        lastNanos = nowNanos;
        if (made.isPresent()) {
            measured.accept(made.get(), longestNanos);
            log(made.get(), longestNanos / 1000 + "µs");
            made = Optional.empty();
            watching = false;
        }
    }

    /**
     * Logs a stack change after a second without deliveries, so that it is logged even if the new stack never delivers
     * a block.
     */
    public void tick(long nowNanos) {
        if (made.isPresent() && !warned && nowNanos - lastNanos > LONG_NANOS) {
            warned = true;
            log(made.get(), "still");
        }
    }

    private void log(Change change, String pause) {
        LOG.info(
                "group={} epoch={} index={} stack=\"{}\" previous=\"{}\" pause={}",
                group,
                change.epoch(),
                change.index(),
                change.stack(),
                change.was(),
                pause);
    }
}
