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
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Detects that submissions are waiting and nothing is being ordered, although the protocol reports no stall. The
 * protocol may have a bug, or may be waiting for a member that has not ended an earlier epoch. Runs on the group's
 * thread.
 */
public final class OrderingWatchdog {

    private static final Logger LOG = PlainTextLogger.of(OrderingWatchdog.class);
    private static final long LIMIT_NANOS = 5_000_000_000L;

    /**
     * Until this time has passed, the warning does not blame the protocol in a new or durable group, where a slow start
     * or slow disks are the likelier cause.
     */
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
    /** The time until which submissions that wait at another member count as if they were waiting at this member. */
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

    /**
     * Checks whether ordering has stopped or resumed, and reports any change. Called at every tick while this node is a
     * member.
     */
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
        // An announced pause is a known cause, so it is reported without giving the protocol a new time limit when it
        // stops reporting a stall.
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
     * Returns a warning that names the members that have not ended the previous epoch, or an empty string if there are
     * none. Nothing else detects them: they are alive and so not suspected, and each protocol instance only sees its
     * own epoch.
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
     * Returns true if submissions have been waiting for a long time, and nothing was ordered. Time spent waiting for
     * slow callbacks or for a new view does not count.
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
     * Records that submissions have been waiting for a long time at another member, which has asked whether this member
     * is still ordering.
     */
    public void waitElsewhere(long nowNanos) {
        waitElsewhereUntilNanos = nowNanos + LIMIT_NANOS;
    }

    /**
     * Returns the warning that nothing is being ordered although the protocol reports no stall, or an empty string if
     * ordering seems to work.
     */
    public String warning() {
        return warning;
    }
}
