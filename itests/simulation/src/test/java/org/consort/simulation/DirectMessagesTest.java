package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Direct messages between whole nodes that crash, pause and are cut off, while links break and the stack, the transport
 * and its bundle change.
 */
@Tag("full")
class DirectMessagesTest {

    @ParameterizedTest
    @EnumSource(names = {"TRANSPORTS", "GUARDED", "REPLACED", "FORCED", "DURABLE"})
    void messages_arrive_in_order_and_every_call_ends_with_a_true_outcome(QuorumRuns runs) {

        Map<String, Integer> outcomes = new TreeMap<>();
        // Fewer seeds do not produce every outcome.
        LongStream.concat(LongStream.rangeClosed(1, Seeds.scaled(8, 8)), Seeds.fresh("direct messages", 2))
                .forEach(seed -> {
                    DirectMessagesWorkload workload = new DirectMessagesWorkload(seed);
                    runs.run(seed, workload).orThrow("DirectMessagesTest, " + runs + ", seed " + seed);
                    assertEquals(Optional.empty(), workload.violation(), "seed " + seed);
                    workload.count(outcomes);
                });
        System.out.println("direct messages: " + runs + " " + outcomes);
        assertEquals(Set.of("Done", "NotExecuted", "Rejected", "Unknown"), outcomes.keySet());
    }

    /**
     * A change of the protocol alone was ordered right after a migration, and moved the group back to the old
     * transport.
     */
    @Test
    void a_late_proposal_does_not_undo_a_migration() {
        long seed = 1841578031399936L;
        QuorumRuns.GUARDED.run(seed, new DirectMessagesWorkload(seed)).orThrow("DirectMessagesTest, seed " + seed);
    }
}
