package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.consort.Registration;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Decision;
import org.consort.control.Handler;
import org.consort.processes.Await;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the closing of handlers. In these tests, the owner of a handler clears the handler's state as soon as
 * {@code close} returns, as a component does when it is deactivated.
 */
class ClosedHandlersTest {

    private final TestLog log = TestLog.of("a");
    private final TestMember a = log.get("a");
    private Recorder first;

    @ParameterizedTest
    @ValueSource(strings = {Recorder.LOOSE, Recorder.LINES})
    void replacement_handler_inherits_the_state_and_repeats_no_commit(String type) throws InterruptedException {
        runBeside(commitOneChange(type), log::settle);

        assertSuccessorHasTheChange(a, type);
        assertEquals(0, a.handler(type).commits);
    }

    @Test
    void second_close_also_waits_for_the_final_calls_to_the_handler() throws InterruptedException {
        Runnable deactivate = commitOneChange(Recorder.LOOSE);
        ThreadRole.EVENT_LOOP.run(first.registration::close);

        runBeside(deactivate, log::settle);

        assertSuccessorHasTheChange(a, Recorder.LOOSE);
    }

    @Test
    @Tag("full")
    void handler_is_not_asked_for_a_snapshot_or_a_vote_after_close_has_timed_out() {
        Runnable deactivate = commitOneChange(Recorder.LOOSE);
        a.control().submit(Change.of(Recorder.LOOSE, "two"));
        log.orderAll();
        a.step();

        deactivate.run();

        assertSuccessorHasTheChange(a, Recorder.LOOSE);
        assertEquals(1, first.prepares);
    }

    @Test
    void close_waits_for_the_pending_handler_calls_of_an_excluded_member() throws Exception {
        Runnable deactivate = commitOneChange(Recorder.LOOSE);
        log.join("b", a);
        log.settle();
        var snapshot = a.machine.snapshot();
        TestMember next = log.exclude("a");

        runBeside(deactivate, () -> List.copyOf(a.work()).forEach(Runnable::run));

        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        snapshot.writeTo(saved);
        log.admit(next, saved.toByteArray(), a.position);
        assertSuccessorHasTheChange(next, Recorder.LOOSE);
        assertEquals(0, next.handler(Recorder.LOOSE).commits);
    }

    @Test
    @Tag("full")
    void handler_that_fails_after_close_has_timed_out_does_not_eject_its_member() {
        Registration registration = a.control().register("cleared", new ChangeHandler() {
            @Override
            public ByteBuffer prepare(ChangeExecution execution) {
                return EMPTY;
            }

            @Override
            public void rollback(ChangeExecution execution, Decision decision) {
                throw new IllegalStateException("cleared");
            }
        });
        log.settle();
        a.control().submit(Change.of("cleared", "x"));
        log.orderAll();
        a.step();
        a.settle();

        registration.close();
        a.settle();

        assertEquals(1, a.statistics().number("control.handler.failures"));
        assertTrue(a.ejected().isEmpty());
    }

    @Test
    void handler_that_closes_its_own_registration_does_not_block() {
        Registration[] own = new Registration[1];
        own[0] = a.control().register("once", (ChangeHandler) execution -> {
            own[0].close();
            return Handler.EMPTY;
        });
        log.settle();

        a.control().submit(Change.of("once", "x"));

        assertTimeout(Duration.ofSeconds(4), log::settle);
    }

    /**
     * Runs {@code deactivate} on another thread, and runs the member's work only once that thread is waiting or has
     * ended.
     */
    private static void runBeside(Runnable deactivate, Runnable member) throws InterruptedException {
        Thread owner = new Thread(deactivate);
        owner.start();
        Await.until(
                "close waits or has returned",
                () -> Set.of(Thread.State.TIMED_WAITING, Thread.State.TERMINATED)
                        .contains(owner.getState()));
        member.run();
        owner.join();
    }

    /** Registers a handler and commits one change. Returns a task that closes the handler and then clears its state. */
    private Runnable commitOneChange(String type) {
        first = new Recorder(type, "a");
        first.registration = a.control().register(type, first.handler());
        log.settle();
        a.control().submit(Change.of(type, "one"));
        log.settle();
        return () -> {
            first.registration.close();
            first.committed.clear();
        };
    }

    private void assertSuccessorHasTheChange(TestMember member, String type) {
        Recorder.register(member, type);
        log.settle();
        assertEquals(List.of("one"), member.handler(type).committed);
    }
}
