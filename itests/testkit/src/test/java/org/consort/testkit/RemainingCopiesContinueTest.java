package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.check.RemainingCopiesContinue;
import org.consort.testkit.check.SubmissionTag;
import org.junit.jupiter.api.Test;

class RemainingCopiesContinueTest {

    private static final long TIMELINE = 7;

    private final History history = new History(new History.Rules(true, false));

    @Test
    void half_of_the_view_may_be_forced_to_continue_when_the_other_half_has_crashed() {
        install('a', TIMELINE, 1, "abcd");
        install('b', TIMELINE, 1, "abcd");
        crash("cd");
        force('a', 2);

        assertCaught(false);
    }

    @Test
    void forcing_a_new_timeline_although_no_member_has_crashed_is_caught() {
        install('a', TIMELINE, 1, "abc");
        install('b', TIMELINE, 1, "abc");
        force('a', 2);

        assertCaught(true);
    }

    @Test
    void losing_a_delivered_entry_while_a_majority_is_alive_is_caught() {
        install('a', TIMELINE, 1, "abc");
        install('b', TIMELINE, 1, "abc");
        deliver('c', 4);
        crash("c");
        force('a', 5);
        assertCaught(false);

        deliver('b', 9);
        install('b', TIMELINE + 2, 8, "b");
        assertCaught(true);
    }

    @Test
    void forcing_a_member_while_a_live_member_has_a_later_view_is_caught() {
        install('a', TIMELINE, 1, "abcde");
        install('b', TIMELINE, 2, "bcde");
        crash("cde");
        force('a', 2);

        assertCaught(true);
    }

    @Test
    void views_that_only_the_forced_member_installed_are_tolerated_as_possibly_undecided() {
        install('b', TIMELINE, 1, "abcd");
        install('a', TIMELINE, 1, "abcd");
        crash("cd");
        install('a', TIMELINE + 1, 2, "abd");
        force('a', 3);

        assertCaught(false);
    }

    @Test
    void forcing_a_member_is_accepted_if_it_had_received_the_later_view_that_a_live_member_installed() {
        install('a', TIMELINE, 1, "abcde");
        install('b', TIMELINE, 2, "abcd");
        crash("cde");
        install('a', TIMELINE + 1, 2, "abcd");
        force('a', 3);

        assertCaught(false);
    }

    @Test
    void new_timeline_of_several_members_is_caught_if_one_of_them_had_already_installed_a_later_view() {
        install('a', TIMELINE, 1, "abcde");
        install('b', TIMELINE, 2, "abcd");
        crash("cde");
        install('a', TIMELINE + 1, 2, "ab");

        assertCaught(true);
    }

    private void assertCaught(boolean caught) {
        assertEquals(caught, new RemainingCopiesContinue().violation(history).isPresent());
    }

    private void deliver(char at, long index) {
        SubmissionTag tag = new SubmissionTag(id(at), Delivery.ATOMIC, index);
        history.add(new Event.Delivered(id(at), tag, index, 1, 1, 1));
    }

    private void crash(String names) {
        names.chars().forEach(name -> history.add(new Event.Ended(id((char) name), Event.How.CRASHED)));
    }

    private void force(char at, long number) {
        install(at, TIMELINE + 1, number, String.valueOf(at));
    }

    private void install(char at, long timeline, long number, String names) {
        List<Member> members = new ArrayList<>();
        for (char name : names.toCharArray()) {
            members.add(new Member(name - 'a', id(name), Map.of(), Map.of()));
        }
        View view = new View(timeline, number, number, View.Policy.MAJORITY, List.of(), 9, members);
        history.add(new Event.Installed(id(at), view, 1));
    }

    private static MemberId id(char name) {
        return new MemberId(String.valueOf(name), 1);
    }
}
