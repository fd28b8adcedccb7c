package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a custom replication algorithm, which is not part of Consort, can be plugged in. */
class OwnAlgorithmTest {

    @Test
    void custom_algorithm_can_replicate_a_service() {
        Cluster cluster = new Cluster(3);
        List<PlainNotesService> objects = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            cluster.at(i).install(new PassiveWithCheckpoints());
        }
        for (int i = 0; i < 2; i++) {
            objects.add(new PlainNotesService());
            cluster.at(i)
                    .replicate(NotesService.class, "ledger", objects.get(i))
                    .using(new PassiveWithCheckpoints());
            cluster.settle();
        }
        for (int i = 0; i < 10; i++) {
            assertEquals(i + 1, add(cluster, 2, "t" + i));
        }
        assertEquals(8, objects.get(1).texts.size(), "as of the last checkpoint");
        cluster.crash(0);
        assertEquals(11, add(cluster, 0, "t10"));
        assertEquals(11, objects.get(1).texts.size());
        assertEquals("t9", objects.get(1).texts.get(9));
    }

    private static int add(Cluster cluster, int at, String text) {
        CompletableFuture<Integer> call =
                cluster.at(at).proxy(NotesService.class, "ledger").addLater(text);
        return cluster.settled(call);
    }
}
