package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.Decision;
import org.consort.control.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests checkpoints of the handlers' state. Members a and b have handlers. Member c has no handlers, but must always be
 * able to provide the state to a joiner.
 */
class CheckpointsTest {

    private final TestLog log =
            TestLog.of(new Checkpoints.Sizes(1000, 8000, 64), "a", "b").withHandlers();
    private final TestMember a = log.get("a");
    private final TestMember c = log.join("c", a);
    private final List<String> committed = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {Recorder.LOOSE, Recorder.LINES})
    void backlog_is_trimmed_and_state_survives_the_crash_of_all_members_with_handlers(String type) {
        commit(a, type, 100);

        assertTrue(c.save().length < a.save().length + 1000, "the backlog was not trimmed");
        assertSurvives(type);
    }

    @ParameterizedTest
    @ValueSource(strings = {Recorder.LOOSE, Recorder.LINES})
    void state_is_kept_if_the_final_snapshot_of_a_closed_handler_fails(String type) {
        for (int changes : List.of(1, 50)) {
            commit(a, type, changes);
            a.handler(type).snapshotFails = true;
            a.handler(type).registration.close();
            log.settle();
            TestMember joiner = log.join("d" + changes, a);
            Recorder.register(a, type);
            Recorder.register(joiner, type);
            log.settle();

            assertEquals(committed, a.handler(type).committed);
            assertEquals(committed, joiner.handler(type).committed);
        }
    }

    @Test
    void full_backlog_rejects_changes_with_the_cause_until_a_checkpoint_succeeds() {
        a.handler(Recorder.LINES).snapshotFails = true;
        commit(a, Recorder.LINES, 31);

        Outcome.NotExecuted<?> refusal = assertInstanceOf(Outcome.NotExecuted.class, submit(a, Recorder.LINES));
        assertEquals(Outcome.Reason.BUSY, refusal.reason());
        assertTrue(refusal.detail().matches(".*member a.*planted"), refusal.detail());
        assertTrue(a.conditions().toString().matches(".*MODEL_DEGRADED.*planted.*"), a.conditions()::toString);
        assertEquals("planted", a.loggedFailures().get(0).getMessage());

        a.handler(Recorder.LINES).snapshotFails = false;
        assertInstanceOf(Outcome.NotExecuted.class, submit(a, Recorder.LINES));
        assertEquals(Map.of(), a.conditions());
        commit(a, Recorder.LINES, 1);
        assertSurvives(Recorder.LINES);
    }

    @Test
    void failing_snapshot_stops_changes_at_the_memory_budget_until_the_handler_works_again() {
        TestMember b = log.get("b");
        for (TestMember each : List.of(a, b)) {
            // The share for state is 3,072 bytes, which six changes fill.
            each.heapBytes = 8192;
            each.handler(Recorder.LINES).snapshotFails = true;
        }
        commit(a, Recorder.LINES, 6);

        for (TestMember each : List.of(a, b, b)) {
            Outcome.NotExecuted<?> refusal = assertInstanceOf(Outcome.NotExecuted.class, submit(each, Recorder.LINES));
            assertEquals(Outcome.Reason.BUSY, refusal.reason());
            assertTrue(refusal.detail().matches(".*member a.*planted"), refusal.detail());
            assertTrue(
                    each.conditions().toString().matches(".*MODEL_DEGRADED.*planted.*"), each.conditions()::toString);
        }
        assertEquals(1, b.loggedFailures().size(), "snapshots within one second");

        b.handler(Recorder.LINES).snapshotFails = false;
        b.advanceClocks(Duration.ofSeconds(1));
        assertInstanceOf(Outcome.NotExecuted.class, submit(b, Recorder.LINES));
        commit(b, Recorder.LINES, 20);
        assertEquals(Map.of(), b.conditions());
        assertSurvives(Recorder.LINES);
    }

    @Test
    void degraded_condition_of_a_failed_checkpoint_is_cleared_when_the_handler_is_closed() {
        a.handler(Recorder.LINES).snapshotFails = true;
        commit(a, Recorder.LINES, 10);
        assertEquals(1, a.conditions().size());

        a.handler(Recorder.LINES).registration.close();
        log.settle();

        assertEquals(Map.of(), a.conditions());
    }

    @ParameterizedTest
    @ValueSource(strings = {"dies", "is updated", "hangs"})
    void checkpoints_resume_after_their_writer_dies_hangs_or_has_its_bundle_replaced(String fault) {
        commit(a, Recorder.LOOSE, 2);
        a.control().submit(Change.of(Recorder.LOOSE, "fail@b").at(Target.members("b")));
        log.orderAll();
        a.step();
        switch (fault) {
            case "dies" -> log.crash("a");
            case "is updated" -> {
                a.restore(a.save());
                a.tasks().clear();
            }
            default -> {
                a.work().clear();
                a.advanceClocks(Duration.ofSeconds(Checkpoints.CAPTURE_SECONDS));
                a.fireTimers();
            }
        }
        log.settle();
        assertEquals(0, c.statistics().number("control.checkpoints"));

        commit(log.get("b"), Recorder.LOOSE, 40);
        assertSurvives(Recorder.LOOSE);
    }

    @Test
    void checkpoint_chunks_shrink_to_fit_the_message_size_limit() {
        a.messageLimitBytes = 50;
        for (int i = 0; i < 60; i++) {
            commit(a, Recorder.LINES, 1);
            a.fireTimers();
        }

        assertSurvives(Recorder.LINES);
    }

    @Test
    void voting_handler_registered_late_replays_more_changes_than_the_queue_limit_without_ejection() {
        TestLog large = TestLog.of("a").withHandlers();
        large.unchecked = true;
        TestMember late = large.join("b", large.get("a"));
        for (int i = 0; i < 3 * Limits.STEPS; i++) {
            large.get("a").control().submit(Change.of(Recorder.LINES, "x"));
            large.settle();
        }

        Recorder voted = new Recorder(Recorder.LINES, "b");
        late.control().register(Recorder.LINES, voted);
        large.settle();

        assertEquals(3 * Limits.STEPS, voted.commits);
        assertEquals(List.of(), late.ejected());
    }

    private void assertSurvives(String type) {
        log.crash("a");
        log.crash("b");
        TestMember joiner = log.join("d", c);
        log.settle();
        Recorder.register(joiner, type);
        Recorder.register(c, type);
        log.settle();
        assertEquals(committed, joiner.handler(type).committed);
        assertEquals(committed, c.handler(type).committed);
    }

    private void commit(TestMember at, String type, int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(submit(at, type).orThrow().committed());
            committed.add("no." + committed.size());
        }
    }

    private Outcome<Decision> submit(TestMember at, String type) {
        Change change = Change.of(type, "no." + committed.size()).at(Target.members("b"));
        var outcome = Outcome.of(at.control().submit(change));
        log.settle();
        assertTrue(outcome.isDone());
        return outcome.join();
    }
}
