package org.consort.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.consort.testkit.sequencer.Bug;
import org.consort.testkit.sequencer.SequencerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that protocol cost measurements are repeatable, and that they fail for a faulty protocol. */
class ProtocolCostsTest {

    @Test
    void same_seed_gives_the_same_measurements() {
        SequencerFactory protocol = new SequencerFactory(Bug.NONE);

        assertEquals(ProtocolCosts.measure(protocol, 4, 7), ProtocolCosts.measure(protocol, 4, 7));
    }

    @ParameterizedTest
    @EnumSource(names = {"DELIVERS_TWICE", "FORGETS_ITS_OWN"})
    void measuring_a_faulty_protocol_fails_with_an_error(Bug bug) {
        IllegalStateException failure =
                assertThrows(IllegalStateException.class, () -> ProtocolCosts.measure(new SequencerFactory(bug), 4, 1));

        assertTrue(
                String.valueOf(failure.getMessage()).startsWith("protocol sequencer with 4 members and seed 1 failed"));
    }
}
