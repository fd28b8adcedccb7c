package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.consort.View;
import org.junit.jupiter.api.Test;

class RecoveryNotesTest {

    @Test
    void a_founder_whose_clock_was_set_back_begins_after_its_last_line() {
        RecoveryNotes founder = new RecoveryNotes();
        founder.noteLine(View.forcedLine(0, 5_000L << 16), 4_000L << 16);

        assertEquals(6_000L << 16, founder.foundingLine(6_000L << 16));
        assertEquals(3_605_000L << 16, founder.foundingLine(1_000L << 16));
    }
}
