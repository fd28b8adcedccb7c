package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.MaxMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Counts the bytes that a proposal allocates. It may copy a map's arrays, but must not create objects for each name.
 */
class ProposalCostTest {

    private static final int NAMES = 3000;

    private final Cluster cluster = new Cluster(3);
    private final Agreement<Map<String, Long>> positions = cluster.at(0).agreement("positions", new MaxMap());
    private final Map<String, Long> expected = new HashMap<>();

    @BeforeEach
    void propose_many_names() {
        cluster.settled(positions.open());
        for (int i = 0; i < NAMES; i++) {
            expected.put("part-" + i, 0L);
        }
        positions.propose(expected);
        cluster.settled(positions.freeze());
    }

    @Test
    void raising_a_number_copies_only_the_numbers() {
        allocatedByProposing("part-1");

        long bytes = allocatedByProposing("part-2");

        assertTrue(bytes < 10 * NAMES, bytes + " bytes");
        assertEquals(expected, cluster.settled(positions.freeze()));
    }

    @Test
    void adding_a_name_copies_only_the_arrays() {
        allocatedByProposing("part-1a");

        long bytes = allocatedByProposing("part-2a");

        assertTrue(bytes < 20 * NAMES, bytes + " bytes");
        assertEquals(expected, cluster.settled(positions.freeze()));
    }

    private long allocatedByProposing(String name) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        expected.put(name, 1L);
        long before = threads.getCurrentThreadAllocatedBytes();
        positions.propose(Map.of(name, 1L));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
