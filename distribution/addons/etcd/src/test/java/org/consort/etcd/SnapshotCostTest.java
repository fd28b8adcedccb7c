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
        long initial = group.statistics().number("storage.generation");
        database.put("t", Key.of("cold"), new byte[1_000_000]).join();
        long before = group.statistics().number("storage.generation");
        // The row arrives in blocks of at least 16 KiB. The log may grow as large as the last snapshot, so the
        // snapshots nearly double in size. A snapshot after every block would mean about 60 snapshots.
        assertTrue(before - initial <= 9, before - initial + " snapshots while the large row was written");
        for (int i = 0; i < 150; i++) {
            database.put("t", Key.of("hot"), new byte[5_000]).join();
        }

        // The first snapshot during the small writes contains the large row. The log may then grow as large as that
        // snapshot, and the small writes together are smaller.
        long snapshots = group.statistics().number("storage.generation") - before;
        assertTrue(snapshots <= 1, snapshots + " snapshots");
    }
}
