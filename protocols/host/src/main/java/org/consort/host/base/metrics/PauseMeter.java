package org.consort.host.base.metrics;

import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.consort.ProtocolStack;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures for how long a change of the stack interrupts this member's deliveries: the longest time between two
 * consecutive blocks, from the proposal to the first block of the new epoch. There is such a block even if nobody
 * submits anything, since the host of every member submits one. Group's thread.
 */
public final class PauseMeter {

    private static final Logger LOG = LoggerFactory.getLogger(PauseMeter.class);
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

    /** @param measured gets each change with the length of its pause in nanoseconds, on the group's thread */
    public PauseMeter(String group, ObjLongConsumer<Change> measured) {
        this.group = group;
        this.measured = measured;
    }

    /** A proposal was delivered. */
    public void proposed(long nowNanos) {
        if (!watching) {
            watching = true;
            lastNanos = nowNanos;
            longestNanos = 0;
        }
    }

    /** A proposal was refused or dropped. */
    public void abandoned() {
        watching = made.isPresent();
    }

    /** The new epoch has started here, and none of its blocks was delivered yet. */
    public void changed(Change change) {
        made = Optional.of(change);
        warned = false;
    }

    /** Whether {@link #delivered} has to be called. */
    public boolean isWatching() {
        return watching;
    }

    /** Whether an epoch has started and nothing was delivered for a long time since. */
    public boolean isPaused() {
        return made.isPresent() && warned;
    }

    /** A block is about to be delivered. */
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

    /** Logs a change even if nothing can be delivered after it. */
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
