package org.consort.scheduler.node;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;

/**
 * Decides when the member of an attempt is lost. One that was excluded because it was silent may only have lost its network for a moment, and its
 * processes still run. So it gets some time to rejoin. Runs on the thread of the {@link JobRunner}.
 */
final class Absences {

    private final Group group;
    private final JobTable table;

    /** Since when nodes have been missed, in this round and in the one before. */
    private Map<String, Long> sinceNanos = new HashMap<>();

    private Map<String, Long> earlier = Map.of();
    private final Map<String, Boolean> crashed = new HashMap<>();
    private Duration timeout = Duration.ZERO;

    Absences(Group group, JobTable table) {
        this.group = group;
        this.table = table;
    }

    /** Begins to consider the running jobs again. Time counts only while the group works, because nobody can rejoin otherwise. */
    void beginRound(Duration newTimeout) {
        timeout = newTimeout;
        earlier = group.state() == Group.State.ACTIVE ? sinceNanos : Map.of();
        sinceNanos = new HashMap<>();
        crashed.clear();
    }

    /** If a node is back with a scheduler, this is false. That scheduler knows whether it still has the attempt. */
    boolean isLost(MemberId member, long token, View view) {
        if (!JobLifecycle.hasLeft(member, token - table.tokenBase(), view)) {
            return false;
        }
        Optional<Member> now = view.member(member.name());
        if (now.flatMap(table.offers()::of).isPresent()) {
            return false;
        }
        long since = sinceNanos.computeIfAbsent(member.name(), name -> earlier.getOrDefault(name, System.nanoTime()));
        return System.nanoTime() - since >= timeout.toNanos()
                || now.isEmpty() && crashed.computeIfAbsent(member.name(), group::hasCrashed);
    }
}
