package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.CommitRule;
import org.consort.control.Decision;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens to the application's registrations and pending calls when its member is excluded and rejoins. */
class RejoinTest {

    private final TestLog log = TestLog.of("a", "b", "c").withHandlers();

    @Test
    void handlers_and_decision_functions_stay_registered_after_a_rejoin() {
        log.get("c").control().register("never", results -> false);
        decide(Change.of(Recorder.LEDGER, "one"));
        decide(Change.of(Recorder.LINES, "one"));

        TestMember c = rejoin("c");
        decide(Change.of(Recorder.LEDGER, "two"));
        decide(Change.of(Recorder.LINES, "two"));
        Outcome<Decision> never = decide(Change.of(Recorder.LEDGER, "three").decidedBy(CommitRule.named("never")));

        assertEquals(List.of("one", "two"), c.handler(Recorder.LEDGER).committed);
        assertEquals(List.of("one", "two"), c.handler(Recorder.LINES).committed);
        assertEquals(3, never.orThrow().results().size());
        assertTrue(!never.orThrow().committed(), "the rule is no longer registered");
    }

    @Test
    void registration_made_before_a_rejoin_can_be_closed_and_replaced() {
        TestMember c = log.get("c");
        var registration = c.register("mine", new Recorder(Recorder.LEDGER, "c"));
        rejoin("c");
        assertThrows(
                IllegalStateException.class, () -> c.control().register("mine", new Recorder(Recorder.LEDGER, "c")));

        registration.close();
        c.control().register("mine", new Recorder(Recorder.LEDGER, "c"));
    }

    @Test
    void requests_are_rejected_while_not_a_member_and_pending_requests_become_unknown() {
        TestMember first = TestLog.of("x").get("x");
        Recorder.registerAll(first);
        assertRejected(Outcome.of(first.control().submit(Change.of(Recorder.LEDGER, "early"))));
        assertRejected(Outcome.of(first.control().compareHeads()));

        TestMember c = log.get("c");
        CompletableFuture<Outcome<Decision>> ordered =
                Outcome.of(c.control().submit(Change.of(Recorder.LEDGER, "ordered")));
        log.orderAll();
        c.step();
        CompletableFuture<Outcome<Decision>> sent = Outcome.of(c.control().submit(Change.of(Recorder.LEDGER, "sent")));
        TestMember next = log.exclude("c");
        assertRejected(Outcome.of(c.control().submit(Change.of(Recorder.LEDGER, "between"))));
        c.settle();

        assertInstanceOf(Outcome.Unknown.class, ordered.join());
        assertInstanceOf(Outcome.Unknown.class, sent.join());
        log.admit(next, log.get("a"));
        log.settle();
        assertInstanceOf(Outcome.Done.class, decideAt(next, Change.of(Recorder.LEDGER, "after")));
    }

    @Test
    void handler_calls_queued_by_a_former_incarnation_are_discarded() {
        TestMember c = log.get("c");
        Recorder handler = c.handler(Recorder.LEDGER);
        c.control().submit(Change.of(Recorder.LEDGER, "fail@c"));
        log.orderAll();
        c.step();
        assertEquals(1, c.work().size(), "prepare waits for a worker");

        rejoin("c");
        c.settle();
        log.settle();

        assertEquals(List.of(), handler.rolledBack, "rolled back what was never prepared");
        assertTrue(handler.prepared.isEmpty(), "prepared for an incarnation that has ended");
        assertEquals(0, handler.prepares);
    }

    @Test
    void next_incarnation_waits_for_a_handler_call_that_is_still_running() {
        TestMember c = log.get("c");
        Recorder handler = c.handler(Recorder.LEDGER);
        c.control().submit(Change.of(Recorder.LEDGER, "slow"));
        log.orderAll();
        c.step();
        // The worker has taken the step, and does not finish it before the next incarnation begins.
        Runnable running = c.work().remove(0);
        TestMember next = log.exclude("c");
        log.admit(next, log.get("a"));
        log.settle();
        handler.committed.add("garbage of the former incarnation");

        running.run();
        c.settle();
        log.settle();

        assertEquals(log.get("a").handler(Recorder.LEDGER).committed, handler.committed);
    }

    @Test
    void log_replay_during_a_rejoin_repeats_no_change_and_loses_no_queued_commit() {
        List<Long> effects = new ArrayList<>();
        TestMember c = log.get("c");
        c.control().register("inline", (InlineHandler) change -> {
            effects.add(change.receipt().index());
            return Handler.EMPTY;
        });
        log.settle();
        byte[] snapshot = c.save();
        int position = c.position;
        // These changes are large enough to trigger a checkpoint.
        for (int i = 0; i < 5; i++) {
            decideAt(c, Change.of("inline", "x".repeat(1_000_000)));
        }
        decide(Change.of(Recorder.LEDGER, "one"));
        log.get("a").control().submit(Change.of(Recorder.LEDGER, "queued").decidedBy(CommitRule.any()));
        log.members.remove("c");
        log.settle();
        while (c.position < log.events.size()) {
            c.step();
        }
        log.members.put("c", c);

        // The first attempt to rejoin is aborted in the middle of the log replay.
        TestMember first = log.exclude("c");
        first.restore(snapshot, position);
        first.step();
        log.admit(first.next(first.member), snapshot, position);
        log.settle();
        c.settle();
        first.settle();
        decide(Change.of(Recorder.LEDGER, "two"));

        assertEquals(5, effects.size());
        assertEquals(List.of("one", "queued", "two"), c.handler(Recorder.LEDGER).committed);
        assertEquals(3, c.handler(Recorder.LEDGER).commits);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void handler_is_reset_to_the_group_state_if_the_group_lost_its_last_change(int laterChanges) {
        log.unchecked = true;
        TestMember c = log.get("c");
        byte[] snapshot = c.save();
        int position = c.position;
        decide(Change.of(Recorder.LINES, "kept"));
        c.control().submit(Change.of(Recorder.LINES, "lost"));
        log.orderAll();
        c.step();
        log.events.remove(log.events.size() - 1);
        TestMember next = log.exclude("c");
        for (int i = 0; i < laterChanges; i++) {
            decide(Change.of(Recorder.LINES, "later"));
        }

        log.admit(next, snapshot, position);
        log.settle();

        assertEquals(log.get("a").handler(Recorder.LINES).committed, c.handler(Recorder.LINES).committed);
    }

    private TestMember rejoin(String name) {
        TestMember next = log.exclude(name);
        log.admit(next, log.get("a"));
        log.settle();
        return next;
    }

    private Outcome<Decision> decide(Change change) {
        return decideAt(log.get("a"), change);
    }

    private Outcome<Decision> decideAt(TestMember at, Change change) {
        CompletableFuture<Outcome<Decision>> conclusion =
                Outcome.of(at.control().submit(change));
        log.settle();
        assertTrue(conclusion.isDone(), "the change is not decided");
        return conclusion.join();
    }

    private static void assertRejected(CompletableFuture<Outcome<Decision>> conclusion) {
        Outcome.NotExecuted<?> rejected = assertInstanceOf(Outcome.NotExecuted.class, conclusion.join());
        assertEquals(Outcome.Reason.NOT_A_MEMBER, rejected.reason());
    }
}
