package org.consort.host.kernel.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.consort.spi.Timelines;
import org.junit.jupiter.api.Test;

class RecoveryNotesTest {

    @Test
    void new_timeline_id_is_later_than_the_last_known_one_even_if_the_clock_was_set_back() {
        RecoveryNotes bootstrapNode = new RecoveryNotes();
        bootstrapNode.noteTimeline(Timelines.forced(0, 5_000L << 16), 4_000L << 16);

        assertEquals(6_000L << 16, bootstrapNode.bootstrapTimeline(6_000L << 16));
        assertEquals(3_605_000L << 16, bootstrapNode.bootstrapTimeline(1_000L << 16));
    }
}
