package org.consort.testkit.abstraction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import org.consort.spi.model.Snapshot;
import org.junit.jupiter.api.Test;

/**
 * The contract test suite for a model that {@linkplain org.consort.spi.model.StateMachine#supportsHandover supports
 * handover}.
 */
public abstract class HandoverContract extends AbstractionContract {

    @Test
    protected void state_after_a_handover_equals_the_state_of_an_uninterrupted_machine() {
        for (int at = 0; at <= ENTRIES; at += 17) {
            TestedModel model = modelWithEntries(19, at);
            byte[] state = model.state();

            model.handOver();

            assertArrayEquals(state, model.state(), "after a handover at entry " + at);
            assertArrayEquals(
                    modelWithEntries(19, ENTRIES).state(),
                    feed(model, log(19), at).state(),
                    "from entry " + at);
        }
    }

    @Test
    protected void handover_snapshot_can_be_written_after_its_machine_has_stopped() {
        TestedModel model = modelWithEntries(20, ENTRIES);
        byte[] state = model.state();
        Snapshot snapshot = model.machine().snapshot();

        model.end().settle();
        model.begin().end();

        assertArrayEquals(state, TestedModel.write(snapshot));
    }

    @Test
    protected void listeners_miss_no_notification_across_a_handover() {
        List<String> heard = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        TestedModel model = new TestedModel(factory(), settings());
        TestedModel uninterrupted = new TestedModel(factory(), settings());
        assumeTrue(register(model.api(), heard::add), "users of this model register nothing");
        model.begin();
        register(uninterrupted.api(), expected::add);
        feed(uninterrupted.begin(), log(21), 0);

        feed(model, log(21).subList(0, 50), 0).handOver();
        feed(model, log(21), 50);

        assertEquals(expected, heard);
    }
}
