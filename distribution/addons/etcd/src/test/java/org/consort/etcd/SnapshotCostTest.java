package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.consort.Group;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SnapshotCostTest {
    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1)
            .settings(settings -> EtcdServer.durable(settings).with("storage.log.bytes", "4096"));

    @Test
    void small_writes_do_not_trigger_repeated_snapshots_of_a_large_state() {
        Group group = consort.group("a");
        Database database = group.get(Database.class);
        database.create("t").join();
        database.put("t", Key.of("cold"), new byte[1_000_000]).join();
        for (int i = 0; i < 150; i++) {
            database.put("t", Key.of("hot"), new byte[5_000]).join();
        }

        // Expect at most six snapshots: the initial one, at most one for each of the large row's four blocks while the
        // row is incomplete, and one that contains the row.
        long snapshots = group.statistics().number("storage.generation");
        assertTrue(snapshots <= 6, snapshots + " snapshots");
    }
}
