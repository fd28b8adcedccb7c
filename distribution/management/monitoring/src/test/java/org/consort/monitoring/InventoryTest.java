package org.consort.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.junit.ConsortExtension;
import org.consort.memory.Memory;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.consort.objects.DistributedReadWriteLock;
import org.consort.objects.LeaderElection;
import org.consort.objects.WorkQueue;
import org.consort.processes.Await;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the inventory with real distributed objects, because the lists depend on how the objects store their data. */
class InventoryTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private Map<String, Object> read(String list, String search, int offset, int limit) {
        return new Inventory(consort.group("a"), table -> !table.equals("map.secret"))
                .read(list, new Inventory.Page(search, offset, limit));
    }

    private String items(String list) {
        return read(list, "", 0, 100).get("items").toString();
    }

    private void await(String list, String items) throws Exception {
        Await.until(items, () -> items(list).equals(items), () -> items(list));
    }

    @Test
    void lists_election_leaders_and_candidates_and_lock_holders_and_waiters() throws Exception {
        LeaderElection.of(consort.group("b"), "billing").run(lease -> {});
        await("elections", "[{name=billing, candidates=[], leader=b}]");
        LeaderElection.of(consort.group("c"), "billing").run(lease -> {});
        await("elections", "[{name=billing, candidates=[c], leader=b}]");

        DistributedReadWriteLock.of(consort.group("b"), "invoice").readLock().lock();
        DistributedReadWriteLock.of(consort.group("a"), "invoice").readLock().lock();
        CompletableFuture.runAsync(DistributedLock.of(consort.group("c"), "invoice")::lock);
        await("locks", "[{name=invoice, holders=[b, a], table=objects.locks, waiters=[c]}]");

        consort.kill("b");
        await("elections", "[{name=billing, candidates=[], leader=c}]");
    }

    @Test
    void locks_are_found_by_their_table_and_name_the_range_that_blocks_them() throws Exception {
        Database b = consort.group("b").get(Database.class);
        b.create("orders").join();
        b.lock(LockRequest.exclusive("orders", KeyRange.all())).join();
        var unused = consort.group("c").get(Database.class).lock(LockRequest.exclusive("orders", Key.of("17")));
        await(
                "locks",
                "[{name=(whole table), holders=[b], table=orders, waiters=[]},"
                        + " {name=17, blockedBy=[b holds (whole table) in orders], holders=[], table=orders, waiters=[c]}]");
        assertEquals("[{name=orders, bytes=0, size=0}]", items("tables"));

        DistributedLock.of(consort.group("a"), "invoice").lock();
        assertEquals(2, read("locks", "ORD", 0, 10).get("total"));
        assertEquals(0, read("locks", "lock", 0, 10).get("total"));
        assertEquals(1, read("locks", "objects.locks", 0, 10).get("total"));
    }

    @Test
    void queues_with_a_common_name_prefix_are_listed_searched_and_paged() {
        assertEquals("[]", items("queues"));
        for (String name : List.of("mail2", "mail", "other", "mail", "Mail-ü")) {
            WorkQueue.of(consort.group("a"), name, String.class).add("item");
        }
        assertEquals(
                "[{name=Mail-ü, size=1}, {name=mail, size=2}, {name=mail2, size=1}, {name=other, size=1}]",
                items("queues"));
        assertEquals(
                Map.of("total", 3, "items", List.of(Map.of("name", "mail", "size", 2L))), read("queues", "MAIL", 1, 1));
    }

    @Test
    void closed_service_replica_is_no_longer_listed() throws Exception {
        Services b = consort.group("b").get(Services.class);
        Services c = consort.group("c").get(Services.class);
        b.replicate(Runnable.class, "ping", new Stateless()).active();
        b.ready("ping").join();
        var registration = c.replicate(Runnable.class, "ping", new Stateless()).active();
        c.ready("ping").join();
        b.proxy(Runnable.class, "ping").run();
        await("services", "[{name=ping, calls=1, detail=, inactive=[], replicas=[b, c], replication=active}]");

        registration.close();
        await("services", "[{name=ping, calls=1, detail=, inactive=[], replicas=[b], replication=active}]");
    }

    private static final class Stateless implements Runnable, Replicated {
        @Override
        public void run() {}

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    @Test
    void agreement_is_listed_with_its_numeric_value_or_the_size_of_its_map() throws Exception {
        Equilibrium equilibrium = consort.group("a").get(Equilibrium.class);
        equilibrium.open("clock", new Midpoint(0.1)).join();
        equilibrium.open("load", new Average(0.1)).join();
        equilibrium.open("read", new MaxMap()).join();
        equilibrium.propose("load", new Average(0.1), 0.5);
        equilibrium.propose("read", new MaxMap(), Map.of("x", 7L, "y", 9L));

        await(
                "agreements",
                "[{name=clock, detail=, kind=midpoint, state=empty},"
                        + " {name=load, detail=, kind=average, state=settled, value=0.5},"
                        + " {name=read, detail=, kind=max-map, size=2, state=settled}]");
    }

    @Test
    void blocked_node_lists_readable_maps_and_regions_but_refuses_to_list_elections() {
        for (String name : List.of("prices", "secret")) {
            DistributedMap.of(consort.group("a"), name, String.class, String.class)
                    .put("tea", "2");
        }
        consort.group("a").get(Memory.class).create("grid", 4096).join();
        consort.cut("a");
        consort.awaitState("a", Group.State.BLOCKED);

        assertEquals("[{name=prices, bytes=68, size=1}]", items("maps"));
        assertEquals("[{name=grid, allocatedBytes=0, bytes=4096}]", items("regions"));
        assertThrows(NotExecutedException.class, () -> items("elections"));
    }
}
