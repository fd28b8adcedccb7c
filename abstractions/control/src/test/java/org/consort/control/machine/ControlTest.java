package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Decision;
import org.consort.control.DecisionFunction;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.consort.control.Result;
import org.consort.control.Target;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests each possible outcome of a change. */
class ControlTest {

    private final TestLog log = TestLog.of("a", "b", "c").withHandlers();

    @Test
    void change_is_committed_at_all_members_when_all_targets_succeed() {
        Decision decision = decide(change("x=1"));

        assertEquals("COMMITTED SUCCEEDED SUCCEEDED SUCCEEDED", summary(decision));
        log.members.values().forEach(m -> assertEquals(List.of("x=1"), committed(m)));
    }

    @Test
    void change_is_rolled_back_only_at_its_targets_when_one_target_fails_to_prepare() {
        Decision decision = decide(change("fail@b").at(Target.members("a", "b")));

        assertEquals("ROLLED_BACK SUCCEEDED FAILED", summary(decision));
        assertEquals("told to fail", decision.results().get(1).reason());
        assertEquals(List.of("fail@b"), recorder("a").rolledBack);
        assertEquals(List.of("fail@b"), recorder("b").rolledBack);
        assertEquals(List.of(), recorder("c").rolledBack);
        log.members.values().forEach(m -> assertEquals(List.of(), committed(m)));
    }

    @Test
    void change_is_prepared_at_members_that_match_the_filter_and_committed_everywhere() {
        Decision decision = decide(change("x").at(Target.where("role=worker and not name=a")));

        assertEquals(List.of("b"), names(decision));
        log.members.values().forEach(m -> assertEquals(List.of("x"), committed(m)));
    }

    @Test
    void named_target_that_is_not_in_the_view_counts_as_lost() {
        Change change = change("x").at(Target.members("a", "zoe"));

        assertEquals("ROLLED_BACK SUCCEEDED LOST", summary(decide(change)));
        assertEquals("COMMITTED SUCCEEDED LOST", summary(decide(change.decidedBy(CommitRule.any()))));
    }

    @Test
    void change_without_any_target_is_not_committed() {
        assertEquals("ROLLED_BACK", summary(decide(change("x").at(Target.where("role=nobody")))));
    }

    @Test
    void target_without_a_handler_for_the_type_has_a_failed_result() {
        TestMember a = log.get("a");
        var registration = a.register("only-at-a", new Recorder(Recorder.LOOSE, "a"));
        Decision decision = decide(Change.of("only-at-a", "x").decidedBy(CommitRule.any()));
        registration.close();

        assertEquals("COMMITTED SUCCEEDED", summary(decision).substring(0, 19));
        Decision all = decideAll();
        assertEquals("ROLLED_BACK", all.status().name());
        assertTrue(all.results().stream().anyMatch(r -> r.reason().contains("no handler for change type 'at-b'")));
    }

    private Decision decideAll() {
        log.get("a").control().register("at-b", new Recorder(Recorder.LOOSE, "a"));
        return decide(Change.of("at-b", "x"));
    }

    @Test
    void majority_commits_a_change_although_one_target_crashes_before_answering() {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change("x").decidedBy(CommitRule.majority()));
        log.orderAll();
        log.members.values().forEach(TestMember::step);
        log.get("a").settle();
        log.get("b").settle();
        log.crash("c");
        log.settle();

        assertEquals(
                "COMMITTED SUCCEEDED SUCCEEDED LOST", summary(conclusion.join().orThrow()));
    }

    @Test
    void target_that_left_stays_lost_even_if_its_answer_arrives_later() {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change("x").decidedBy(CommitRule.majority()));
        log.orderAll();
        log.members.values().forEach(TestMember::step);
        log.members.values().forEach(TestMember::settle);
        log.crash("c");
        log.settle();

        assertEquals(
                "COMMITTED SUCCEEDED SUCCEEDED LOST", summary(conclusion.join().orThrow()));
    }

    @Test
    void change_expires_when_a_target_never_answers() {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change("x"));
        log.orderAll();
        log.members.values().forEach(TestMember::step);
        List<Runnable> stuck = List.copyOf(log.get("b").work());
        log.get("b").work().clear();
        log.settle();
        assertFalse(conclusion.isDone());

        log.members.values().forEach(TestMember::fireTimers);
        log.settle();

        assertEquals(
                "EXPIRED SUCCEEDED NO_ANSWER SUCCEEDED",
                summary(conclusion.join().orThrow()));
        stuck.forEach(Runnable::run);
        log.settle();
        assertEquals(List.of("x"), recorder("b").rolledBack);
    }

    @Test
    void decided_changes_leave_no_timer_for_each_of_them() {
        for (int i = 0; i < 10; i++) {
            log.get("a").advanceClocks(Duration.ofSeconds(1));
            decide(change("x=" + i));
        }

        assertEquals(List.of(ExpiryTimers.ALARM), log.get("a").takeAlarms());
    }

    @Test
    void member_with_a_differing_result_is_marked_diverged_and_ejected_if_the_change_asks_for_it() {
        Decision decision =
                decide(change("differ@c").decidedBy(CommitRule.majority()).ejectingOnMismatch());

        assertEquals("COMMITTED SUCCEEDED SUCCEEDED DIVERGED", summary(decision));
        log.members.values().forEach(m -> assertEquals(List.of(log.get("c").self()), m.ejected()));
    }

    @Test
    void registered_decision_function_decides_from_the_results_of_all_targets() {
        log.get("b")
                .control()
                .register(
                        "not-many-failures",
                        results -> results.stream()
                                        .filter(r -> r.kind() == Result.Kind.FAILED)
                                        .count()
                                < 2);
        Change named = change("fail@a").decidedBy(CommitRule.named("not-many-failures"));

        assertEquals("COMMITTED FAILED SUCCEEDED SUCCEEDED", summary(decide(named)));
        assertEquals(
                "ROLLED_BACK FAILED FAILED SUCCEEDED",
                summary(decide(change("fail@a fail@b").decidedBy(CommitRule.named("not-many-failures")))));
    }

    @Test
    void change_expires_if_no_member_has_registered_its_decision_function() {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change("x").decidedBy(CommitRule.named("unheard-of")));
        log.settle();
        assertFalse(conclusion.isDone());
        log.members.values().forEach(TestMember::fireTimers);
        log.settle();

        assertEquals(Decision.Status.EXPIRED, conclusion.join().orThrow().status());
    }

    @Test
    void change_is_rejected_if_its_type_is_not_registered_at_the_submitter() {
        Outcome<Decision> conclusion = submit(Change.of("unheard-of", "x")).join();

        assertEquals(
                Outcome.Reason.NO_SUCH_TARGET,
                assertInstanceOf(Outcome.NotExecuted.class, conclusion).reason());
    }

    @Test
    void change_rejected_after_a_timeline_change_has_an_unknown_outcome() {
        log.unchecked = true;
        CompletableFuture<Outcome<Decision>> onItsWay = submitOneTooMany().get(Limits.PENDING);
        log.changeTimeline();
        log.settle();

        assertInstanceOf(Outcome.Unknown.class, onItsWay.join());
    }

    /** Submits from a callback, because other callers are refused before the group's limit is reached. */
    private List<CompletableFuture<Outcome<Decision>>> submitOneTooMany() {
        List<CompletableFuture<Outcome<Decision>>> all = new ArrayList<>();
        ThreadRole.CALLBACK.run(() -> {
            for (int i = 0; i <= Limits.PENDING; i++) {
                all.add(submit(Change.of(Recorder.LOOSE, "x" + i).at(Target.members("a"))));
            }
        });
        return all;
    }

    @Test
    void changes_beyond_the_limit_of_pending_changes_are_rejected_as_busy() {
        log.unchecked = true;
        List<CompletableFuture<Outcome<Decision>>> all = submitOneTooMany();
        log.settle();

        Outcome<Decision> last = all.get(Limits.PENDING).join();
        assertEquals(
                Outcome.Reason.BUSY,
                assertInstanceOf(Outcome.NotExecuted.class, last).reason());
        assertTrue(all.subList(0, Limits.PENDING).stream()
                .allMatch(c -> c.join().orThrow().committed()));
    }

    @Test
    @Tag("full")
    void member_with_a_stuck_handler_refuses_to_prepare_and_finally_ejects_itself() {
        log.unchecked = true;
        TestMember b = log.get("b");
        for (int i = 0; i <= 2 * Limits.STEPS + 2; i++) {
            submit(Change.of(Recorder.CELLS, "k" + i + "=1")
                    .decidedBy(CommitRule.any())
                    .at(Target.members("a")));
            CompletableFuture<Outcome<Decision>> atB =
                    i == Limits.STEPS + 2 ? submit(change("x").at(Target.members("b"))) : new CompletableFuture<>();
            b.work().clear();
            settleAllBut(b);
            assertEquals(i == Limits.STEPS + 2, atB.isDone());
            assertTrue(!atB.isDone()
                    || atB.join().orThrow().results().get(0).reason().contains("steps behind"));
        }

        assertTrue(b.ejected().contains(b.self()));
    }

    @Test
    void member_that_runs_out_of_memory_during_a_commit_ejects_itself() {
        submit(change("starve@b"));
        log.settle();

        assertEquals(List.of(log.get("b").self()), log.get("b").ejected());
        assertEquals(List.of(), log.get("a").ejected());
        assertEquals(
                OutOfMemoryError.class, log.get("b").loggedFailures().get(0).getClass());
    }

    @Test
    void member_reports_a_condition_while_its_handlers_lag_far_behind() {
        TestMember a = log.get("a");
        for (int i = 0; i <= Limits.STEPS; i++) {
            // These steps stay queued, because no worker runs until log.settle() is called.
            a.machine.handlers().capture(Recorder.LOOSE, Long.MAX_VALUE);
        }
        a.control().submit(Change.of(Recorder.LOOSE, "x"));
        log.orderAll();
        a.step();
        assertTrue(a.conditions().toString().contains("steps behind"), a.conditions()::toString);

        log.settle();

        assertEquals(Map.of(), a.conditions());
    }

    @Test
    void an_exception_of_a_decision_function_is_logged() {
        RuntimeException planted = new IllegalStateException("planted");
        log.get("a").control().register("broken", (DecisionFunction) results -> {
            throw planted;
        });

        assertFalse(
                decide(change("x").decidedBy(new CommitRule.Named("broken"))).committed());

        assertEquals(List.of(planted), log.get("a").loggedFailures());
    }

    private void settleAllBut(TestMember stuck) {
        for (int round = 0; round < 4; round++) {
            log.orderAll();
            for (TestMember member : log.members.values()) {
                while (member.position < log.events.size()) {
                    member.step();
                }
                if (member == stuck) {
                    member.work().clear();
                    while (!member.tasks().isEmpty()) {
                        member.tasks().remove(0).run();
                    }
                } else {
                    member.settle();
                }
            }
        }
    }

    @Test
    void conflicting_changes_run_sequentially_and_independent_changes_concurrently() {
        submit(Change.of(Recorder.CELLS, "k=1"));
        submit(Change.of(Recorder.CELLS, "k=2"));
        submit(Change.of(Recorder.CELLS, "other=1"));
        log.orderAll();
        TestMember a = log.get("a");
        while (a.position < log.events.size()) {
            a.step();
        }

        assertEquals(2, a.work().size(), "k=1 and other=1 run at the same time, k=2 waits");
        log.settle();
        assertEquals(3, a.handler(Recorder.CELLS).committed.size());
    }

    @Test
    void control_change_with_an_inline_handler_needs_only_one_log_entry() {
        int before = log.events.size();
        CompletableFuture<Outcome<Decision>> conclusion = submit(Change.of(Recorder.LINES, "one line"));
        log.settle();

        assertEquals(before + 1, log.events.size());
        Decision decision = conclusion.join().orThrow();
        assertEquals("COMMITTED SUCCEEDED", summary(decision));
        assertEquals("1", Recorder.text(decision.results().get(0).value()));
        log.members.values().forEach(m -> assertEquals(List.of("one line"), m.handler(Recorder.LINES).committed));
    }

    @Test
    void null_returned_by_a_handler_is_treated_as_an_empty_result() {
        log.members.values().forEach(member -> {
            member.control().register("inline", (InlineHandler) execution -> null);
            member.control().register("voted", (ChangeHandler) execution -> null);
        });
        log.settle();

        assertEquals("COMMITTED SUCCEEDED", summary(decide(Change.of("inline", "x"))));
        assertEquals("COMMITTED SUCCEEDED SUCCEEDED SUCCEEDED", summary(decide(Change.of("voted", "x"))));
    }

    /**
     * Kotlin code and some libraries throw checked exceptions that no signature declares. Such an exception used to
     * make all members leave the group.
     */
    @Test
    void undeclared_checked_exception_from_a_handler_becomes_a_failed_result() {
        log.members
                .values()
                .forEach(member -> member.control().register("inline", (InlineHandler) execution -> {
                    ControlTest.<RuntimeException>throwUndeclared(new IOException("planted"));
                    return null;
                }));
        log.settle();

        Decision decision = decide(Change.of("inline", "x"));

        assertTrue(decision.results().get(0).reason().contains("planted"), decision.toString());
        assertEquals("planted", log.get("b").loggedFailures().get(0).getMessage());
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void throwUndeclared(Throwable e) throws E {
        throw (E) e;
    }

    @Test
    void comparing_history_heads_succeeds_at_all_members_and_is_itself_recorded_in_the_history() {
        decide(change("x"));
        CompletableFuture<Outcome<Decision>> conclusion =
                Outcome.of(log.get("b").control().compareHeads());
        log.settle();

        assertEquals(
                "COMMITTED SUCCEEDED SUCCEEDED SUCCEEDED",
                summary(conclusion.join().orThrow()));
        assertEquals(2, log.get("c").control().history().head().count());
    }

    @Test
    void pending_change_has_an_unknown_outcome_when_the_state_machine_stops() {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change("x"));
        log.orderAll();
        log.get("a").step();
        log.get("a").machine.stop();
        log.get("a").settle();

        assertInstanceOf(Outcome.Unknown.class, conclusion.join());
    }

    @Test
    void registering_more_change_types_than_the_limit_is_rejected() {
        TestLog alone = TestLog.of("a");
        alone.settle();
        var control = alone.get("a").control();
        InlineHandler handler = execution -> Handler.EMPTY;
        var first = alone.get("a").register("first", handler);
        for (int i = 1; i < Limits.TYPES; i++) {
            control.register("type" + i, handler);
        }

        assertThrows(IllegalStateException.class, () -> control.register("more", handler));
        alone.settle();
        first.close();
        assertThrows(IllegalStateException.class, () -> control.register("more", handler));
        control.register("first", handler);
    }

    private Change change(String argument) {
        return Change.of(Recorder.LEDGER, argument);
    }

    private CompletableFuture<Outcome<Decision>> submit(Change change) {
        return Outcome.of(log.get("a").control().submit(change));
    }

    private Decision decide(Change change) {
        CompletableFuture<Outcome<Decision>> conclusion = submit(change);
        log.settle();
        return conclusion.join().orThrow();
    }

    private Recorder recorder(String member) {
        return log.get(member).handler(Recorder.LEDGER);
    }

    private static List<String> committed(TestMember member) {
        return member.handler(Recorder.LEDGER).committed;
    }

    private static List<String> names(Decision decision) {
        return decision.results().stream().map(r -> r.member().name()).toList();
    }

    private static String summary(Decision decision) {
        String kinds = decision.results().stream().map(r -> r.kind().name()).collect(Collectors.joining(" "));
        return (decision.status() + " " + kinds).trim();
    }
}
