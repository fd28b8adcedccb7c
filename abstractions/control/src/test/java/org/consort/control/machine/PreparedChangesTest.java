package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.control.Change;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a handler which is closed or stopped before a change is decided still ends the prepared change, exactly
 * once.
 */
class PreparedChangesTest {

    private final TestLog log = TestLog.of("a", "b").withHandlers();
    private final TestMember b = log.get("b");
    private final Recorder handler = b.handler(Recorder.LEDGER);

    @ParameterizedTest
    @ValueSource(strings = {"fail@a", "good"})
    void closed_handler_rolls_back_its_prepared_change_and_its_replacement_applies_the_decision(String argument) {
        prepare(argument);

        handler.registration.close();
        Recorder.register(b, Recorder.LEDGER);
        log.settle();

        assertEquals(List.of(argument), handler.rolledBack);
        assertEquals(0, handler.commits);
        assertEquals(List.of(), b.handler(Recorder.LEDGER).rolledBack);
        assertEquals(argument.equals("good") ? 1 : 0, b.handler(Recorder.LEDGER).commits);
    }

    @Test
    void leaving_member_rolls_back_a_prepared_change_although_its_workers_accept_no_more_tasks() {
        prepare("open");
        b.machine.snapshot();

        b.stop();
        List.copyOf(b.work()).forEach(Runnable::run);

        assertEquals(List.of("open"), handler.rolledBack);
    }

    @Test
    void ejected_member_rolls_back_a_prepared_change_whose_queued_commit_is_discarded() {
        prepare("good");
        log.members.remove("b");
        log.settle();
        log.members.put("b", b);
        b.step();
        b.step();

        b.machine.handlers().distrust();
        log.admit(log.exclude("b"), log.get("a"));
        log.settle();
        b.settle();
        log.settle();

        assertEquals(List.of("good"), handler.rolledBack);
        assertEquals(List.of("good"), handler.committed);
        assertEquals(0, handler.commits);
    }

    @Test
    void new_model_bundle_waits_until_the_old_bundle_has_rolled_back_its_prepared_change() {
        var shared = new ConcurrentHashMap<String, Object>();
        b.model.attach(shared);
        prepare("open");
        byte[] state = b.save();
        b.stop();

        TestMember updated = TestMember.first(log, b.member);
        updated.model.attach(shared);
        updated.control().register(Recorder.LEDGER, handler);
        updated.restore(state, b.position);
        log.members.put("b", updated);
        log.settle();
        b.settle();
        log.settle();

        assertEquals(0, handler.unpaired);
        assertEquals(Map.of(), handler.prepared);
        assertEquals(List.of("open"), handler.committed);
    }

    private void prepare(String argument) {
        log.get("a").control().submit(Change.of(Recorder.LEDGER, argument));
        log.orderAll();
        b.step();
        b.settle();
        assertEquals(1, handler.prepared.size());
    }
}
