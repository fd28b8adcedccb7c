package org.consort.http;

import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.commands.GroupJson;

/** The members in a group's statistics, which have the keys {@code member.NAME.WHAT}. */
final class MemberMetrics {

    private static final Map<String, String> NUMBERS = Map.of(
            "behind", "behind",
            "window.bytes", "inFlightBytes",
            "callbacks.bytes", "callbackBytes",
            "pause.count", "pauses",
            "pause.last.us", "lastPauseMicros",
            "round.trip.us", "roundTripMicros");

    private MemberMetrics() {}

    /** All members of a view, the oldest first. */
    static List<Map<String, Object>> all(View view, Group group, Map<String, String> statistics) {
        // The status names the oldest member if the protocol has no leader. Such a protocol lacks this statistic.
        boolean hasLeader = statistics.containsKey(group.stack().protocol() + ".leader");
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

    private static void putOwn(Map<String, Object> facts, Member member, Map<String, String> statistics) {
        String prefix = "member." + member.name() + ".";
        NUMBERS.forEach((name, field) -> {
            if (statistics.containsKey(prefix + name)) {
                facts.put(field, number(statistics, prefix + name));
            }
        });
        facts.put("linkTo", !"down".equals(statistics.get(prefix + "link.to")));
        facts.put("linkFrom", !"down".equals(statistics.get(prefix + "link.from")));
        facts.put("suspected", "true".equals(statistics.get(prefix + "suspected")));
    }

    private static String role(Group group) {
        return group.stack().protocol().equals("ring") ? "sequencer" : "leader";
    }

    /** The value of a counter; 0 if there is none of this name. */
    static long number(Map<String, String> statistics, String name) {
        return Long.parseLong(statistics.getOrDefault(name, "0"));
    }
}
