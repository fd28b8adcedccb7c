package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.consort.Group.Condition.Kind;
import org.consort.Registration;
import org.consort.service.ServiceBuilder;
import org.consort.service.ServiceSpec;
import org.consort.services.machine.Inventory.Warehouse;

/** The base class for tests of the {@link Inventory} service: a cluster of three members, and shared helper methods. */
abstract class InventoryFixture {

    static final String NAME = "inventory";

    final Cluster cluster = new Cluster(3);
    String algorithm = ServiceSpec.ACTIVE;

    /** If present, the release name with which all objects are registered, even if their business logic differs. */
    Optional<String> release = Optional.empty();

    Registration start(int at, Warehouse object) {
        ServiceBuilder<Inventory> builder = cluster.at(at).replicate(Inventory.class, NAME, object);
        release.ifPresent(builder::release);
        Registration registration = builder.using(algorithm);
        cluster.settle();
        return registration;
    }

    /** Starts a {@code Warehouse} that accepts large orders at each member, and returns these objects. */
    List<Warehouse> startAll() {
        List<Warehouse> objects = List.of(new Warehouse(100), new Warehouse(100), new Warehouse(100));
        for (int at = 0; at < objects.size(); at++) {
            start(at, objects.get(at));
        }
        return objects;
    }

    Inventory proxy(int at) {
        return cluster.at(at).proxy(Inventory.class, NAME);
    }

    void reserve(int orders, int quantity) {
        for (int i = 0; i < orders; i++) {
            assertTrue(cluster.settled(proxy(0).reserve(quantity)));
        }
    }

    void assertReserved(int pieces) {
        for (int at = 0; at < cluster.nodes.size(); at++) {
            assertEquals(pieces, cluster.settled(proxy(at).reserved()), "at member " + at);
        }
    }

    void assertCondition(int at, Kind kind, String text) {
        Cluster.Node node = cluster.nodes.get(at);
        assertEquals(List.of(kind), node.kinds(), node.messages());
        assertTrue(
                node.messages().contains("service '" + NAME + "'")
                        && node.messages().contains(text),
                node.messages());
    }

    void assertHealthy() {
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.kinds(), node.messages()));
    }

    ServiceState state(int at) {
        return cluster.nodes.get(at).machine.service(NAME).orElseThrow().state();
    }
}
