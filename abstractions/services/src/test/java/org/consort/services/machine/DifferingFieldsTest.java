package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.consort.Group.Condition.Kind;
import org.consort.Registration;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Test;

/**
 * Tests that a member reports a condition if its service object has different field values than other replicas, even if
 * neither the release fingerprint nor any call result reveals the difference.
 */
class DifferingFieldsTest extends InventoryFixture {

    private static Warehouse reconfigured() {
        Warehouse object = new Warehouse(100);
        object.leastPerOrder = 20;
        return object;
    }

    private void assertFails(int at) {
        assertCondition(at, Kind.MODEL_FAILED, "other values in the fields [this.leastPerOrder]");
    }

    @Test
    void replica_with_differing_fields_serves_only_after_the_other_replica_has_stopped() {
        Registration old = start(0, new Warehouse(100));
        Warehouse changed = reconfigured();
        start(1, changed);
        reserve(1, 10);
        assertFails(1);
        assertReserved(10);

        old.close();
        cluster.tick(4);

        assertReserved(10);
        assertEquals(0, changed.executed);
        assertHealthy();
    }

    @Test
    void only_one_of_two_differing_replicas_serves_if_they_start_together() {
        start(0, new Warehouse(100)).close();
        cluster.settle();

        cluster.at(0).replicate(Inventory.class, NAME, new Warehouse(100)).active();
        start(1, reconfigured());

        assertFails(1);
    }

    @Test
    void replica_with_differing_fields_replays_calls_only_if_an_operator_accepts_that() {
        startAll();
        cluster.settled(proxy(0).reserveSilently(10));
        cluster.restart();
        Warehouse changed = reconfigured();

        start(0, changed);
        cluster.tick(10);
        assertFails(0);
        assertEquals(0, changed.executed);

        cluster.settled(cluster.at(0).acceptReplay(NAME));
        assertReserved(0);
        assertHealthy();
    }

    @Test
    void replica_with_another_initial_state_serves() {
        start(0, new Warehouse(100));
        Warehouse other = new Warehouse(100);
        other.reserved = 7;

        start(1, other);

        assertReserved(0);
        assertHealthy();
    }

    @Test
    void replica_with_differing_fields_raises_no_condition_if_the_old_replica_stopped_gracefully() {
        Registration old = start(0, new Warehouse(100));
        cluster.settled(proxy(0).reserveSilently(10));
        old.close();
        cluster.settle();

        start(0, reconfigured());

        assertReserved(10);
        assertHealthy();
    }

    @Test
    void fields_changed_by_calls_raise_no_condition_when_the_object_is_registered_again() {
        Warehouse used = new Warehouse(100);
        start(0, new Warehouse(100));
        Registration first = start(1, used);
        reserve(1, 10);
        first.close();
        cluster.settle();

        start(1, used);

        assertHealthy();
    }

    /**
     * When a local setting changes, a container leaves the group and rejoins it, but its OSGi services keep the same
     * objects.
     */
    @Test
    void fields_changed_by_calls_raise_no_condition_when_the_node_rejoins() {
        Warehouse used = startAll().get(2);
        reserve(1, 10);
        cluster.leave(2);
        cluster.join();

        start(2, used);

        assertReserved(10);
        assertHealthy();
    }

    @Test
    void replicas_with_the_same_release_name_raise_no_condition_even_if_their_fields_differ() {
        release = Optional.of("1.0");

        start(0, new Warehouse(100));
        start(1, reconfigured());

        assertHealthy();
    }
}
