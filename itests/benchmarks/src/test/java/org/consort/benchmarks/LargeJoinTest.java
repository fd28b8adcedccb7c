package org.consort.benchmarks;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class LargeJoinTest {

    /**
     * The heap is too small for two copies of the state. A process that runs out of memory exits, which fails the test.
     * Each process holds the rows, up to 64 MiB of history, and about 40 MiB of other objects.
     */
    @Test
    void member_joins_and_rejoins_during_writes_with_a_state_that_barely_fits_its_heap() throws Exception {
        LargeJoin.measure(List.of("table", "quorum", "96", "272"), 0, 1);
    }
}
