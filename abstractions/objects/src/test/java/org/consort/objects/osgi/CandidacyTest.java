package org.consort.objects.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.consort.Health.Problem;
import org.consort.objects.osgi.Candidacy.Leader;
import org.consort.objects.osgi.Singleton.State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CandidacyTest {

    private final Candidacy candidacy = new Candidacy("consort/main/leader/billing");
    private final List<Integer> restarts = new ArrayList<>();
    private boolean isContested;
    private int second;

    /** Updates the candidacy once a second, with one singleton for each state. */
    private void pass(int seconds, Leader leader, State... states) {
        List<Singleton> singletons = IntStream.range(0, states.length)
                .mapToObj(i -> new Singleton("job" + i, "job" + i, states[i], "the cause", () -> restarts.add(second)))
                .toList();
        for (int i = 0; i < seconds; i++) {
            candidacy.update(singletons, leader, () -> isContested, TimeUnit.SECONDS.toNanos(++second));
        }
    }

    private List<String> codes() {
        assertTrue(candidacy.problems().stream()
                .allMatch(problem -> problem.message().contains("the cause")));
        return candidacy.problems().stream().map(Problem::code).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"WAITING", "DISABLED"})
    void singleton_that_cannot_start_makes_no_candidate_and_is_a_problem_while_it_runs_nowhere(State state) {
        pass(2, Leader.NOBODY, state);
        assertEquals(List.of(), codes(), "a hand-over is no problem");
        pass(1, Leader.NOBODY, state);
        assertEquals(List.of("COMPONENT_WAITING"), codes());
        assertFalse(candidacy.isCandidate());

        pass(1, Leader.OTHER, state);
        assertFalse(codes().contains("COMPONENT_WAITING"));

        pass(1, Leader.OTHER, State.STARTABLE);
        assertTrue(candidacy.isCandidate());
    }

    @Test
    void node_resigns_after_a_failure_and_waits_longer_each_time() {
        for (int delay : new int[] {5, 10, 20, 40, 60, 60}) {
            pass(1, Leader.SELF, State.FAILED);
            assertFalse(candidacy.isCandidate());
            pass(delay - 1, Leader.NOBODY, State.STARTABLE);
            assertFalse(candidacy.isCandidate());
            pass(1, Leader.NOBODY, State.STARTABLE);
            assertTrue(candidacy.isCandidate());
            assertEquals(List.of("COMPONENT_FAILED"), codes());
        }
        pass(1, Leader.SELF, State.ACTIVE);
        assertEquals(List.of(), codes());
        assertEquals(List.of(), restarts);
    }

    @Test
    void failure_becomes_a_notice_when_the_node_is_a_candidate_again_behind_another_leader() {
        pass(1, Leader.SELF, State.FAILED);
        pass(4, Leader.OTHER, State.STARTABLE);
        assertEquals(List.of("COMPONENT_FAILED"), codes());
        pass(1, Leader.OTHER, State.STARTABLE);
        assertEquals(List.of("COMPONENT_LIMITED"), codes());
    }

    @Test
    void node_that_can_start_only_some_singletons_leads_only_while_no_other_node_wants_to() {
        pass(5, Leader.OTHER, State.STARTABLE, State.WAITING);
        assertFalse(candidacy.isCandidate());
        pass(2, Leader.NOBODY, State.STARTABLE, State.WAITING);
        assertTrue(candidacy.isCandidate());
        pass(100, Leader.SELF, State.ACTIVE, State.WAITING);
        assertTrue(candidacy.isCandidate());
        assertEquals(List.of("COMPONENT_WAITING"), codes());

        isContested = true;
        pass(4, Leader.SELF, State.ACTIVE, State.WAITING);
        assertFalse(candidacy.isCandidate());
    }

    @Test
    void failed_singleton_is_restarted_without_stopping_the_others() {
        pass(1, Leader.SELF, State.STARTABLE, State.STARTABLE);
        for (int i = 0; i < 40; i++) {
            pass(1, Leader.SELF, State.ACTIVE, State.FAILED);
            assertTrue(candidacy.isCandidate());
        }
        assertEquals(List.of(7, 17, 37), restarts);
    }

    @Test
    void activation_that_does_not_return_is_a_problem_and_keeps_the_leadership() {
        pass(5, Leader.SELF, State.SATISFIED);
        assertEquals(List.of(), candidacy.problems());

        pass(1, Leader.SELF, State.SATISFIED);
        assertEquals(
                List.of("COMPONENT_WAITING"),
                candidacy.problems().stream().map(Problem::code).toList());
        assertTrue(candidacy.isCandidate());

        pass(1, Leader.SELF, State.ACTIVE);
        pass(5, Leader.SELF, State.SATISFIED);
        assertEquals(List.of(), candidacy.problems());
    }
}
