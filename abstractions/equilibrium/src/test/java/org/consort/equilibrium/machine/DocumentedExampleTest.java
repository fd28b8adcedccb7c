package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.junit.jupiter.api.Test;

/** The example of docs/guide/equilibrium.md is the one that is compiled and run here. */
class DocumentedExampleTest {

    private static final int NODES = 3;
    private static final int RECORDS = 1_000;

    @Test
    void the_example_does_what_it_says() {
        Cluster cluster = new Cluster(NODES);
        List<StreamReaders> readers = new ArrayList<>();
        for (Cluster.Node node : cluster.nodes) {
            StreamReaders reader = new StreamReaders(node.api(), node.name());
            cluster.settled(reader.open());
            readers.add(reader);
        }
        AtomicInteger known = new AtomicInteger();
        readers.get(2).whenAllKnow(known::incrementAndGet);
        long ordered = cluster.ordered;
        for (int record = 1; record <= RECORDS; record++) {
            for (int i = 0; i < NODES; i++) {
                readers.get(i).hasRead(record * (i + 1L), 100.0 * (i + 1));
            }
            cluster.pass(Cluster.GAP / 10);
        }
        assertEquals(
                Optional.of(AgreementError.NOT_SETTLED),
                cluster.settled(Outcome.of(readers.get(0).trim())).rejection(),
                "while they read");
        assertEquals((long) RECORDS, cluster.settled(readers.get(0).trim()), "where the slowest of them is");
        assertEquals(200, readers.get(1).pace());
        assertTrue(known.get() > 0);
        assertTrue(
                cluster.ordered - ordered < 20,
                NODES * RECORDS + " proposals made " + (cluster.ordered - ordered) + " entries of the log");
    }
}
