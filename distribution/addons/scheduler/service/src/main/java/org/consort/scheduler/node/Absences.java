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
 * Decides when the member of an attempt is lost. One that was excluded because it was silent may only have lost its
 * network for a moment, and its processes still run. So it gets some time to rejoin. Runs on the thread of the
 * {@link JobRunner}.
 */
final class Absences {

    /** What has become of the member of an attempt. */
    enum Verdict {
        /** It is there, or still has time to return. */
        EXPECTED,
        /** It has crashed, or has fallen silent in a group that worked. */
        LOST,
        /** It has vanished while the group did not work, so it could not have reported a planned stop. */
        MISSING
    }

    private final Group group;
    private final JobTable table;

    /** Since when nodes have been missed, in this round and in the one before. */
    private Map<String, Long> sinceNanos = new HashMap<>();

    private Map<String, Long> earlier = Map.of();
    private final Map<String, Boolean> crashed = new HashMap<>();
    private long timeoutNanos;
    private long settleNanos;

    /**
     * Since when this member has seen the group work without a break; the revision is {@link Long#MAX_VALUE} while it
     * does not.
     */
    private long workingSinceNanos;

    private long workingSinceRevision = Long.MAX_VALUE;

    /**
     * The nodes that have been members with a scheduler since then. The first views don't count, because they may list
     * nodes that have not returned.
     */
    private final Set<String> seen = new HashSet<>();

    Absences(Group group, JobTable table) {
        this.group = group;
        this.table = table;
    }

    /**
     * The group does not work now, or has not for a moment. Time counts only while it does, because nobody can rejoin
     * otherwise.
     */
    void interrupt() {
        workingSinceRevision = Long.MAX_VALUE;
        sinceNanos = new HashMap<>();
        seen.clear();
    }

    /** Begins to consider the running jobs again. */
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

    /** A node that is back with a scheduler is expected. That scheduler knows whether it still has the attempt. */
    Verdict of(MemberId member, long token, View view) {
        Optional<Member> now = view.member(member.name());
        if (!JobLifecycle.hasLeft(member, token - table.tokenBase(), view)
                || now.flatMap(table.offers()::of).isPresent()) {
            return Verdict.EXPECTED;
        }
        boolean isWitnessed = token > workingSinceRevision || seen.contains(member.name());
        // A node that is stopped while its group is blocked can't leave, so its end looks like a crash.
        if (isWitnessed && now.isEmpty() && crashed.computeIfAbsent(member.name(), group.spi()::hasCrashed)) {
            return Verdict.LOST;
        }
        long nanos = System.nanoTime()
                - sinceNanos.computeIfAbsent(member.name(), name -> earlier.getOrDefault(name, System.nanoTime()));
        if (isWitnessed) {
            return nanos >= timeoutNanos ? Verdict.LOST : Verdict.EXPECTED;
        }
        // A member that has seen it go comes first.
        return nanos >= 2 * timeoutNanos ? Verdict.MISSING : Verdict.EXPECTED;
    }
}
