package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.consort.View;
import org.junit.jupiter.api.Test;

class RecoveryNotesTest {

    /** All keys of the node may be wrong. */
    @Test
    void a_node_that_is_denied_everywhere_tries_each_security_level_only_now_and_then() {
        RecoveryNotes notes = new RecoveryNotes();
        int tries = 0;
        for (int time = 0; time < 1_000; time++) {
            tries += notes.mayTry("tcp+encrypted:k1", time, 100) ? 1 : 0;
            tries += notes.mayTry("tcp+authenticated:k1", time, 100) ? 1 : 0;
        }

        assertEquals(20, tries);
    }

    @Test
    void a_founder_whose_clock_was_set_back_begins_after_its_last_line() {
        RecoveryNotes founder = new RecoveryNotes();
        founder.noteLine(View.forcedLine(0, 5_000L << 16), 4_000L << 16);

        assertEquals(6_000L << 16, founder.foundingLine(6_000L << 16));
        assertEquals(3_605_000L << 16, founder.foundingLine(1_000L << 16));
    }
}
