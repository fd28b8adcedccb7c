package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.commands.EventHistory;
import org.consort.testkit.abstraction.StubGroup;
import org.junit.jupiter.api.Test;

class GroupPulseTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);

    private final Group group = new StubGroup(() -> A, () -> view(1, A, B), () -> "no model");
    private final EventHistory history = new EventHistory(group);

    private static View view(long number, MemberId... members) {
        List<Member> all = IntStream.range(0, members.length)
                .mapToObj(i -> new Member(i, members[i], Map.of(), Map.of()))
                .toList();
        return new View(7, number, number, View.Policy.MAJORITY, List.of(), members.length, all);
    }

    @Test
    void all_watchers_get_the_same_sample_of_the_group_status() throws Exception {
        GroupPulse pulse = new GroupPulse(group);

        GroupPulse.Sample first = pulse.next(0).orElseThrow();

        assertEquals(first, pulse.next(0).orElseThrow());
        assertEquals(
                first.number() + 1, pulse.next(first.number()).orElseThrow().number());
    }

    @Test
    void no_member_is_shown_as_the_leader_of_a_protocol_without_a_leader() {
        assertEquals(List.of("member", "member"), roles(Statistics.NONE));
        assertEquals(
                List.of("leader", "member"),
                roles(Statistics.builder()
                        .put(group.stack().protocol() + ".leader", A.toString())
                        .build()));
    }

    private List<String> roles(Statistics statistics) {
        return MemberMetrics.all(group.view(), group, statistics).stream()
                .map(member -> String.valueOf(member.get("role")))
                .toList();
    }

    @Test
    void waiting_for_a_sample_returns_empty_after_close() throws Exception {
        GroupPulse pulse = new GroupPulse(group);
        pulse.close();

        assertEquals(Optional.empty(), pulse.next(0));
    }

    @Test
    void history_lists_joined_and_left_members_and_resumes_after_a_given_event() {
        history.onView(view(1, A));
        history.onView(view(1, A));
        history.onView(view(2, A, B));
        EventHistory.Later seen = history.after(0);
        history.onView(view(3, B));

        assertEquals(2, seen.events().size());
        assertEquals(List.of("b"), seen.events().get(1).get("joined"));
        List<Map<String, Object>> news = history.after(seen.last()).events();
        assertEquals(1, news.size());
        assertEquals(Map.of("a", "unknown"), news.get(0).get("left"));
    }

    @Test
    void event_history_keeps_only_the_latest_500_events() {
        for (int i = 0; i < 1000; i++) {
            history.onSuspicion(B, i % 2 == 0, "silent");
        }

        assertEquals(500, history.after(0).events().size());
        assertEquals(1000, history.after(0).last());
        assertTrue(history.after(1000).events().isEmpty());
    }
}
