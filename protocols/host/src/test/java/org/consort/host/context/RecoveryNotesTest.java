package org.consort.host.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
