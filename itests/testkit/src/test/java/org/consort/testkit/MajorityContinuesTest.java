package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.check.MajorityContinues;
import org.junit.jupiter.api.Test;

class MajorityContinuesTest {

    private final History history = new History(new History.Rules(true, false, false, true));

    @Test
    void half_of_a_view_that_continues_without_the_live_other_half_is_caught() {
        begin("abcd");
        install(2, "ab");

        assertCaught(true);
    }

    @Test
    void shrinking_view_is_accepted_if_the_omitted_members_have_crashed_left_or_stopped() {
        begin("abcd");
        history.add(new Event.Ended(id('c'), Event.How.CRASHED));
        install(2, "abd");
        history.add(new Event.Leaving(id('d')));
        install(3, "ab");
        history.add(new Event.Stopped(id('b')));
        install(4, "a");

        assertCaught(false);
    }

    @Test
    void half_of_a_view_that_continues_without_a_stopped_member_that_has_a_state_again_is_caught() {
        begin("ab");
        history.add(new Event.Stopped(id('b')));
        history.add(new Event.Adopted(id('b'), 1, 1));
        install(2, "a");

        assertCaught(true);
    }

    @Test
    void view_in_which_joiners_outnumber_the_existing_members_is_caught() {
        begin("a");
        install(2, "ab");
        assertCaught(false);
        install(3, "abcde");

        assertCaught(true);
    }

    private void assertCaught(boolean caught) {
        assertEquals(caught, new MajorityContinues().violation(history).isPresent());
    }

    private void begin(String members) {
        history.add(new Event.Began(id('a'), view(1, members)));
    }

    private void install(long number, String members) {
        history.add(new Event.Installed(id('a'), view(number, members), 1));
    }

    private static View view(long number, String names) {
        List<Member> members = new ArrayList<>();
        for (char name : names.toCharArray()) {
            members.add(new Member(members.size(), id(name), Map.of(), Map.of()));
        }
        return new View(7, number, number, View.Policy.MAJORITY, List.of(), members.size(), members);
    }

    private static MemberId id(char name) {
        return new MemberId(String.valueOf(name), 1);
    }
}
