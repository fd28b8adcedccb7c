package org.consort.http;

import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.commands.GroupJson;

/**
 * Extracts per-member metrics from a group's statistics, in which they have keys of the form {@code member.NAME.WHAT}.
 */
final class MemberMetrics {

    private static final Map<String, String> NUMBERS = Map.of(
            "behind", "behind",
            "window.bytes", "inFlightBytes",
            "callbacks.bytes", "callbackBytes",
            "pause.count", "pauses",
            "pause.last.us", "lastPauseMicros",
            "round.trip.us", "roundTripMicros");

    private MemberMetrics() {}

    /** Returns the metrics of all members of a view, oldest member first. */
    static List<Map<String, Object>> all(View view, Group group, Statistics statistics) {
        // If the protocol has no leader, the status reports the oldest member as the leader. Such a protocol is
        // recognised by its missing 'leader' statistic.
        boolean hasLeader = statistics.has(group.stack().protocol() + ".leader");
        String leader = group.status()
                .leader()
                .filter(id -> hasLeader && view.contains(id))
                .map(MemberId::name)
                .orElse("");
        return view.members().stream()
                .map(member -> {
                    Map<String, Object> facts = GroupJson.member(member, view, group);
                    facts.put("role", leader.equals(member.name()) ? role(group) : "member");
                    putOwn(facts, member, statistics);
                    return facts;
                })
                .toList();
    }

    private static void putOwn(Map<String, Object> facts, Member member, Statistics statistics) {
        String prefix = "member." + member.name() + ".";
        NUMBERS.forEach((name, field) -> {
            if (statistics.has(prefix + name)) {
                facts.put(field, statistics.number(prefix + name));
            }
        });
        facts.put("linkTo", statistics.flag(prefix + "link.to", true));
        facts.put("linkFrom", statistics.flag(prefix + "link.from", true));
        facts.put("suspected", statistics.flag(prefix + "suspected", false));
    }

    private static String role(Group group) {
        return group.stack().protocol().equals("ring") ? "sequencer" : "leader";
    }
}
