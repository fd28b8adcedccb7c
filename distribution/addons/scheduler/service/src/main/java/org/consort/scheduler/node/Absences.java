package org.consort.scheduler.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Decides when the member that runs an attempt counts as lost. A member that was excluded for being silent may only
 * have had a brief network outage, with its processes still running, so it is given some time to rejoin. Runs on the
 * thread of the {@link JobRunner}.
 */
final class Absences {

    /** The status of the member that runs an attempt. */
    enum Verdict {
        /** The member is in the group, or still has time to rejoin. */
        EXPECTED,
        /** The member has crashed, or has stayed silent for too long while the group was active. */
        LOST,
        /** The member disappeared while the group was not active, so it could not have reported a planned stop. */
        MISSING
    }

    private final Group group;
    private final JobTable table;

    /**
     * The time since which each absent node has been missing. This map is for the current round, and {@code earlier} is
     * for the previous round.
     */
    private Map<String, Long> sinceNanos = new HashMap<>();

    private Map<String, Long> earlier = Map.of();
    private final Map<String, Boolean> crashed = new HashMap<>();
    private long timeoutNanos;
    private long settleNanos;

    /**
     * The time since which this member has seen the group continuously active. {@code workingSinceRevision} is the
     * revision at that time, or {@link Long#MAX_VALUE} while the group is not active.
     */
    private long workingSinceNanos;

    private long workingSinceRevision = Long.MAX_VALUE;

    /**
     * The nodes that have been seen as members with a scheduler since the group became active. The first views of that
     * period are ignored, because they may list nodes that have not returned.
     */
    private final Set<String> seen = new HashSet<>();

    Absences(Group group, JobTable table) {
        this.group = group;
        this.table = table;
    }

    /**
     * Resets the absence timers, because the group is not active or was briefly inactive. Absence is timed only while
     * the group is active, because no node can rejoin otherwise.
     */
    void interrupt() {
        workingSinceRevision = Long.MAX_VALUE;
        sinceNanos = new HashMap<>();
        seen.clear();
    }

    /** Begins a new round of checks on the running jobs. */
    void beginRound(Duration timeout) {
        timeoutNanos = timeout.toNanos();
        if (group.state() != Group.State.ACTIVE) {
            interrupt();
        } else if (workingSinceRevision == Long.MAX_VALUE) {
            workingSinceRevision = table.revision();
            workingSinceNanos = System.nanoTime();
            settleNanos = 3 * group.status().suspicionTimeout().toNanos();
        } else if (System.nanoTime() - workingSinceNanos >= settleNanos) {
            table.offers().in(group.view()).members().forEach(member -> seen.add(member.name()));
        }
        earlier = sinceNanos;
        sinceNanos = new HashMap<>();
        crashed.clear();
    }

    /**
     * Returns the status of the member that runs the attempt with this token. A node that has rejoined with a scheduler
     * counts as expected, because that scheduler can itself determine whether it still has the attempt.
     */
    Verdict of(MemberId member, long token, View view) {
        Optional<Member> now = view.member(member.name());
        if (!JobLifecycle.hasLeft(member, token - table.tokenBase(), view)
                || now.flatMap(table.offers()::of).isPresent()) {
            return Verdict.EXPECTED;
        }
        boolean isWitnessed = token > workingSinceRevision || seen.contains(member.name());
        // Trust a crash only if this member witnessed the departure. A node that is stopped while its group is blocked
        // cannot leave properly, so its stop looks like a crash.
        if (isWitnessed && now.isEmpty() && crashed.computeIfAbsent(member.name(), group.spi()::hasCrashed)) {
            return Verdict.LOST;
        }
        long nanos = System.nanoTime()
                - sinceNanos.computeIfAbsent(member.name(), name -> earlier.getOrDefault(name, System.nanoTime()));
        if (isWitnessed) {
            return nanos >= timeoutNanos ? Verdict.LOST : Verdict.EXPECTED;
        }
        // Wait twice as long, so that a member that has witnessed the departure decides first.
        return nanos >= 2 * timeoutNanos ? Verdict.MISSING : Verdict.EXPECTED;
    }
}
