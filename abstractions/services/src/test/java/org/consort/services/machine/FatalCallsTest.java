package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.consort.OutcomeUnknownException;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.services.machine.Inventory.Warehouse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a call which may have ended its replicas' processes does not end the next ones. */
class FatalCallsTest extends InventoryFixture {

    /** Puts a call into the log. No object executes it until the cluster settles. */
    private CompletableFuture<Boolean> orderFatalCall(int from) {
        CompletableFuture<Boolean> call = proxy(from).reserve(99);
        assertTrue(cluster.orderNext());
        return call;
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY})
    void unconfirmed_call_is_not_replayed_after_all_nodes_have_crashed(String replication) {
        algorithm = replication;
        startAll();
        reserve(1, 10);
        orderFatalCall(0);

        cluster.restart();
        startAll();

        assertReserved(10);
    }

    @Test
    void call_is_dropped_when_it_has_outlived_two_primaries() {
        algorithm = ServiceSpec.HOT_STANDBY;
        startAll();
        CompletableFuture<Boolean> call = orderFatalCall(2);

        cluster.nodes.get(0).holds = true;
        cluster.crash(0);
        assertFalse(call.isDone());
        cluster.nodes.get(0).holds = true;
        cluster.crash(0);

        assertInstanceOf(OutcomeUnknownException.class, cluster.failure(call));
        assertReserved(0);
    }

    @Test
    void discarded_call_with_an_id_is_executed_when_it_is_repeated() {
        start(0, new Warehouse(100));
        Inventory once = Services.withId(proxy(1), "order-17");
        CompletableFuture<Boolean> call = once.reserve(10);
        cluster.orderNext();

        cluster.crash(0);
        assertInstanceOf(OutcomeUnknownException.class, cluster.failure(call));
        start(1, new Warehouse(100));

        assertTrue(cluster.settled(once.reserve(10)));
        assertTrue(cluster.settled(Services.withId(proxy(1), "order-17").reserve(10)));
        assertReserved(10);
    }
}
