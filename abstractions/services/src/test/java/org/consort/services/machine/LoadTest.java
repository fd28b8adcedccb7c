package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.consort.Group.Condition.Kind;
import org.consort.Registration;
import org.consort.service.ServiceSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a {@code load} which keeps old entries is harmless with a supplier, and is detected without one. */
class LoadTest {

    private static final class Careless extends PlainNotesService {
        @Override
        public void load(InputStream in) throws IOException {
            List<String> old = List.copyOf(texts);
            super.load(in);
            texts.addAll(old);
        }
    }

    private final Cluster cluster = new Cluster(2);
    private final NotesService notes = cluster.at(0).proxy(NotesService.class, "notes");

    private Registration supply(int at, String release, String algorithm) {
        Registration registration = cluster.at(at)
                .replicateWith(NotesService.class, "notes", Careless::new)
                .release(release)
                .using(algorithm);
        cluster.settle();
        return registration;
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void every_state_is_loaded_into_a_fresh_object(String algorithm) {
        Registration first = supply(0, "1", algorithm);
        cluster.settled(notes.addLater("a"));
        supply(1, "2", algorithm);
        cluster.settled(notes.addLater("b"));

        first.close();
        cluster.settle();

        assertEquals(List.of("a", "b"), cluster.settled(notes.all()));
    }

    @Test
    void first_updated_replica_reports_a_single_object_that_keeps_old_entries() {
        supply(0, "1", ServiceSpec.ACTIVE);
        cluster.settled(notes.addLater("a"));

        cluster.at(1)
                .replicate(NotesService.class, "notes", new Careless())
                .release("2")
                .active();
        cluster.tick(5);

        assertEquals(List.of(Kind.MODEL_FAILED), cluster.nodes.get(1).kinds());
        assertTrue(cluster.nodes.get(1).messages().contains("keeps a part of the earlier state"));
        assertEquals(List.of("a"), cluster.settled(notes.all()));
    }

    @Test
    void supplied_object_continues_when_its_node_recovers() {
        supply(0, "1", ServiceSpec.ACTIVE);
        cluster.settled(notes.addLater("a"));

        cluster.recover();

        assertEquals(2, cluster.settled(notes.addLater("b")));
    }
}
