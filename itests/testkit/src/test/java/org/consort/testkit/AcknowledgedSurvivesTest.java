package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.testkit.check.AcknowledgedSurvives;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.check.SubmissionTag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the {@code AcknowledgedSurvives} checker. In each history there are three members, and member a acknowledges
 * two submissions. In the end, member c continues on a new timeline with a state that contains one or both submissions.
 */
class AcknowledgedSurvivesTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);
    private static final MemberId C = new MemberId("c", 1);

    @Test
    void final_state_that_contains_all_acknowledged_submissions_is_not_a_violation() {
        assertFalse(isCaught(history(false, crash(A)), 2));
    }

    @Test
    void losing_an_acknowledged_submission_after_the_death_of_a_minority_is_caught() {
        assertTrue(isCaught(history(false, crash(A)), 1));
    }

    @Test
    void losing_an_acknowledged_submission_is_caught_even_after_a_one_member_view_that_omits_live_members() {
        History history = history(false, new Event.Installed(A, view(1, 2, A), 2), crash(A));

        assertFalse(AcknowledgedSurvives.permitsLoss(history));
        assertTrue(isCaught(history, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void losing_an_acknowledged_submission_after_a_majority_dies_is_caught_only_in_a_durable_group(boolean durable) {
        assertEquals(durable, isCaught(history(durable, crash(A), crash(B)), 1));
    }

    private static History history(boolean durable, Event... then) {
        History history = new History(new History.Rules(false, false, durable, false));
        history.add(new Event.Began(A, view(1, 1, A, B, C)));
        for (long number = 1; number <= 2; number++) {
            SubmissionTag tag = new SubmissionTag(A, Delivery.ATOMIC, number);
            history.add(new Event.Delivered(A, tag, number, 1, 1, number));
            history.add(new Event.Settled(A, tag, new Outcome.Done<>(new Receipt(1, number), ByteBuffer.allocate(0))));
        }
        List.of(then).forEach(history::add);
        return history;
    }

    private static boolean isCaught(History history, long submissions) {
        history.add(new Event.Adopted(C, submissions, submissions));
        history.add(new Event.Began(C, view(2, 3, C)));
        history.add(new Event.FinalState(C, Event.Status.SETTLED, ""));
        return new AcknowledgedSurvives().violation(history).isPresent();
    }

    private static Event crash(MemberId member) {
        return new Event.Ended(member, Event.How.CRASHED);
    }

    private static View view(long timeline, long number, MemberId... ids) {
        List<Member> members = Arrays.stream(ids)
                .map(id -> new Member(List.of(A, B, C).indexOf(id), id, Map.of(), Map.of()))
                .toList();
        return new View(timeline, number, number, View.Policy.MAJORITY, List.of(), 3, members);
    }
}
