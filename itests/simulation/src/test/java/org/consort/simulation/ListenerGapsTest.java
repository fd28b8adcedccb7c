package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.View;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a listener either receives every message or is notified of a gap before the next message, whatever happens
 * to its node.
 */
class ListenerGapsTest {

    @ParameterizedTest
    @EnumSource(names = {"PROTOCOLS", "FORCED", "POWER_LOSS", "REPLACED", "DURABLE", "FORCED_DURABLE"})
    void a_listener_learns_of_every_gap_before_the_next_message(QuorumRuns runs) {
        Seeds.fixed(100).forEach(seed -> {
            ListenerWorkload workload = new ListenerWorkload(UnaryOperator.identity());
            runs.run(seed, workload).orThrow("ListenerGapsTest, " + runs + ", seed " + seed);
            assertEquals(Optional.empty(), workload.violation(), runs + ", seed " + seed);
        });
    }

    @Test
    void listener_checker_accepts_a_message_that_two_forced_timelines_deliver_in_different_epochs() {
        ListenerWorkload workload = new ListenerWorkload(UnaryOperator.identity());
        QuorumRuns.FORCED_DURABLE.run(86, workload).orThrow("ListenerGapsTest, FORCED_DURABLE, seed 86");
        assertEquals(Optional.empty(), workload.violation());
    }

    @Test
    @Tag("full")
    void the_checker_catches_a_gap_that_is_reported_only_with_the_next_view() {
        assertTrue(LongStream.rangeClosed(1, 100).anyMatch(seed -> {
            ListenerWorkload workload = new ListenerWorkload(LateNotice::new);
            QuorumRuns.PROTOCOLS.run(seed, workload).orThrow("ListenerGapsTest, seed " + seed);
            return workload.violation().isPresent();
        }));
    }

    /** The planted bug: a node that catches up delivers messages first, and reports the gap when it has joined. */
    private static final class LateNotice implements GroupListener {
        private final GroupListener listener;
        private Runnable notice = () -> {};

        LateNotice(GroupListener listener) {
            this.listener = listener;
        }

        @Override
        public void onGap(long afterIndex, long toIndex) {
            notice = () -> listener.onGap(afterIndex, toIndex);
        }

        @Override
        public void onMessage(Message message) {
            listener.onMessage(message);
        }

        @Override
        public void onView(View view) {
            notice.run();
            notice = () -> {};
        }
    }
}
