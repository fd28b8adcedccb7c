package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consort.spi.model.StateMachineContext;
import org.junit.jupiter.api.Test;

class OpenTransactionsTest {

    @Test
    void transactions_that_wait_for_a_lock_leave_room_for_those_of_its_holder() {
        StateMachineContext context = new Cluster(1).nodes.get(0);
        OpenTransactions open = new OpenTransactions();
        CompletableFuture<Void> waiting = new CompletableFuture<>();

        assertFalse(IntStream.range(0, 1 << 20).allMatch(i -> open.admit(context, true, waiting)));
        assertTrue(open.admit(context, false, new CompletableFuture<>()));

        waiting.complete(null);
        assertTrue(open.admit(context, true, new CompletableFuture<>()));
    }
}
