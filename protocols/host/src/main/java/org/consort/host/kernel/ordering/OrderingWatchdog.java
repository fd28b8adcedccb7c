package org.consort.host.kernel.ordering;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.metrics.PauseMeter;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that nothing is ordered although the protocol reports no stall: it may have a bug, or wait for a member that
 * has not ended an earlier epoch. Group's thread.
 */
public final class OrderingWatchdog {

    private static final Logger LOG = LoggerFactory.getLogger(OrderingWatchdog.class);
    private static final long LIMIT_NANOS = 5_000_000_000L;

    /** Until then, the likelier cause is a slow start, or slow disks in a durable group. */
    private static final long SLOW_LIMIT_NANOS = 30_000_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final SubmissionQueue submissions;
    private final Backpressure backpressure;
    private final PauseMeter pauses;
    private final Consumer<String> stopped;
    private long delivered = -1;
    private long startNanos;
    /** When a block was last delivered, or the protocol last reported a stall. */
    private long deliveredNanos;

    private long lastBlockNanos;
    private long behindSinceNanos = Long.MAX_VALUE;
    /** Until when submissions at another member count as if they were here. */
    private long waitElsewhereUntilNanos = Long.MIN_VALUE;

    private String warning = "";

    /** @param stopped receives the reason when nothing is ordered any more */
    public OrderingWatchdog(
            MemberContext context,
            GroupState state,
            Peers peers,
            SubmissionQueue submissions,
            Backpressure backpressure,
            PauseMeter pauses,
            Consumer<String> stopped) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.submissions = submissions;
        this.backpressure = backpressure;
        this.pauses = pauses;
        this.stopped = stopped;
    }

    /** At every tick of a member. */
    public void tick(long nowNanos) {
        long now = context.counters().get(Count.BLOCKS);
        if (delivered < 0) {
            startNanos = nowNanos;
        }
        if (now != delivered) {
            lastBlockNanos = nowNanos;
        }
        if (now != delivered || !state.stalled().isEmpty()) {
            delivered = now;
            deliveredNanos = nowNanos;
        }
        String found = find(nowNanos);
        if (found.equals(warning)) {
            return;
        }
        warning = found;
        if (found.isEmpty()) {
            LOG.info("group={} ordering has resumed", context.name());
        } else {
            LOG.warn("CONSORT-H306 group={} {}", context.name(), found);
            stopped.accept(found);
        }
        context.statusChanged();
    }

    private String find(long nowNanos) {
        String behind = behind(nowNanos);
        if (!behind.isEmpty() || !state.stalled().isEmpty() || !isIdleSince(lastBlockNanos, nowNanos)) {
            return behind;
        }
        // The cause is known, so the protocol gets no new time when it stops reporting a stall.
        List<String> pausing = peers.members().stream()
                .filter(peer -> peer.isPausing(nowNanos))
                .map(peer -> peer.id.name())
                .toList();
        if (!pausing.isEmpty()) {
            return "nothing is ordered: the group waits for " + pausing + ", which announced a pause, for example to"
                    + " update a bundle. It continues when that pause ends, or after pause.limit.ms";
        }
        if (!hasStopped(nowNanos)) {
            return "";
        }
        if (state.isDiskFailing() || state.isDurable() && nowNanos - deliveredNanos < SLOW_LIMIT_NANOS) {
            return "nothing is ordered although submissions are waiting: check the disks of the voters";
        }
        if (delivered == 0 || state.epoch() == 1 && nowNanos - startNanos < SLOW_LIMIT_NANOS) {
            return "nothing is ordered although submissions are waiting. The group may still be starting: wait, and"
                    + " check that all members are running and not overloaded";
        }
        return "nothing was ordered for " + LIMIT_NANOS / 1_000_000_000L
                + " s although submissions are waiting, so protocol '"
                + state.namedStack().protocol()
                + "' may have failed. First check that all members are running and not overloaded. Only if they are, and"
                + " this persists, restart the protocol or switch to another one with: "
                + new ForceAdvice(context.name(), state.namedStack()).command();
    }

    /**
     * Members that have not ended an earlier epoch are alive, so nobody suspects them, and no protocol knows of more
     * than its own epoch.
     */
    private String behind(long nowNanos) {
        List<String> names = !pauses.isPaused()
                ? List.of()
                : peers.members().stream()
                        .filter(peer -> peer.epoch() < state.epoch())
                        .map(peer -> peer.id.name())
                        .toList();
        if (names.isEmpty()) {
            behindSinceNanos = Long.MAX_VALUE;
            return "";
        }
        behindSinceNanos = Math.min(behindSinceNanos, nowNanos);
        return nowNanos - behindSinceNanos <= context.settings().timing().suspicionNanos()
                ? ""
                : names.stream()
                                .collect(Collectors.joining(
                                        ", ", "nothing has been ordered since the stack changed: ", ""))
                        + " can't end the previous epoch; see the status and the log there for the reason";
    }

    /**
     * Whether submissions have waited for a long time, and nothing was ordered. Members that wait for slow callbacks or
     * for a new view do not count.
     */
    public boolean hasStopped(long nowNanos) {
        return isIdleSince(deliveredNanos, nowNanos);
    }

    private boolean isIdleSince(long sinceNanos, long nowNanos) {
        return nowNanos - sinceNanos >= LIMIT_NANOS
                && (submissions.waitsNanos() >= LIMIT_NANOS || nowNanos < waitElsewhereUntilNanos)
                && !backpressure.isThrottled(nowNanos);
    }

    /**
     * Submissions have been waiting for a long time at another member, which asks whether this member is still
     * ordering.
     */
    public void waitElsewhere(long nowNanos) {
        waitElsewhereUntilNanos = nowNanos + LIMIT_NANOS;
    }

    /** Why nothing is ordered although the protocol reports no stall; empty if it seems to work. */
    public String warning() {
        return warning;
    }
}
