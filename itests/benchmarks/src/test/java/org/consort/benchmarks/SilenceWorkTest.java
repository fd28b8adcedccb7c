package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilenceWorkTest {

    private static BitSet keys(long bits) {
        return BitSet.valueOf(new long[] {bits});
    }

    @Test
    void acknowledged_write_missing_at_one_member_counts_as_lost() {
        ResultLine line = SilenceWork.compare(keys(0b111), List.of(keys(0b111), keys(0b101)));

        assertEquals("acknowledged=3 order=DIFFERS lost=1", line.toString());
    }

    @Test
    void unacknowledged_write_present_at_all_members_is_not_an_error() {
        ResultLine line = SilenceWork.compare(keys(0b011), List.of(keys(0b111), keys(0b111)));

        assertEquals("acknowledged=2 order=same lost=0", line.toString());
    }
}
