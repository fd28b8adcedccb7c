package org.consort.host;

import java.util.List;
import java.util.stream.Collectors;
import org.consort.host.metrics.GroupCounters.Count;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out when nothing is ordered although the protocol reports no trouble: it may have a bug, or wait for a member that has not ended an earlier epoch.
 * Group's thread.
 */
final class OrderingWatchdog {

    private static final Logger LOG = LoggerFactory.getLogger(OrderingWatchdog.class);
    private static final long LIMIT_NANOS = 5_000_000_000L;

    private final LocalMember local;
    private long delivered;
    private long deliveredNanos;
    private long behindSinceNanos = Long.MAX_VALUE;
    /** Until when submissions at another member count as if they were here. */
    private long waitElsewhereUntilNanos = Long.MIN_VALUE;

    private String trouble = "";

    OrderingWatchdog(LocalMember local) {
        this.local = local;
    }

    /** At every tick of a member. */
    void tick(long nowNanos) {
        long now = local.host.counters().get(Count.BLOCKS);
        if (now != delivered || !local.membership.stalled().isEmpty()) {
            delivered = now;
            deliveredNanos = nowNanos;
        }
        String found = find(nowNanos);
        if (found.equals(trouble)) {
            return;
        }
        trouble = found;
        if (found.isEmpty()) {
            LOG.info("group={} orders again", local.name());
        } else {
            LOG.warn("CONSORT-H306 group={} {}", local.name(), found);
            local.stackChange.giveUp(found);
        }
        local.membership.tellState();
    }

    private String find(long nowNanos) {
        String behind = behind(nowNanos);
        if (!behind.isEmpty() || !hasStopped(nowNanos)) {
            return behind;
        }
        return "nothing was ordered for " + LIMIT_NANOS / 1_000_000_000L
                + " s although submissions wait, so protocol '"
                + local.membership.published().protocol()
                + "' may have failed. If this lasts, start it anew, or another one, with: "
                + local.membership.forceCommand();
    }

    /** Members that have not ended an earlier epoch are alive, so nobody suspects them, and no protocol knows of more than its own epoch. */
    private String behind(long nowNanos) {
        List<String> names = !local.pauses.isStill()
                ? List.of()
                : local.peers.members().stream()
                        .filter(peer -> peer.epoch < local.epochs.number())
                        .map(peer -> peer.id.name())
                        .toList();
        if (names.isEmpty()) {
            behindSinceNanos = Long.MAX_VALUE;
            return "";
        }
        behindSinceNanos = Math.min(behindSinceNanos, nowNanos);
        return nowNanos - behindSinceNanos <= local.host.settings().timing().suspicionNanos()
                ? ""
                : names.stream().collect(Collectors.joining(", ", "nothing was ordered since the stack changed: ", ""))
                        + " can't end the previous epoch; see there why";
    }

    /** Whether submissions have waited for long, and nothing was ordered. Members that wait for slow callbacks or for a new view do not count. */
    boolean hasStopped(long nowNanos) {
        return nowNanos - deliveredNanos >= LIMIT_NANOS
                && (local.submissions.waitsNanos() >= LIMIT_NANOS || nowNanos < waitElsewhereUntilNanos)
                && !local.backpressure.holdsBack(nowNanos);
    }

    /** Submissions wait for long at another member, which asks whether this one orders anything. */
    void waitElsewhere(long nowNanos) {
        waitElsewhereUntilNanos = nowNanos + LIMIT_NANOS;
    }

    /** Why nothing is ordered although the protocol reports no trouble; empty if it seems to work. */
    String trouble() {
        return trouble;
    }
}
