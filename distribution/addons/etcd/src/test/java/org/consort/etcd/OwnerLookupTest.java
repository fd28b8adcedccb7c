package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consort.internal.ClientConnection;
import org.consort.internal.ClientConnection.Owner;
import org.junit.jupiter.api.Test;

class OwnerLookupTest {

    @Test
    void a_burst_of_connections_shares_one_answer_of_the_system() {
        List<Runnable> tasks = new ArrayList<>();
        List<Integer> asked = new ArrayList<>();
        OwnerLookup lookup = new OwnerLookup(
                connections -> {
                    asked.add(connections.size());
                    return Map.of(from(1), Owner.OTHER, from(2), Owner.OWN, from(3), Owner.OTHER);
                },
                tasks::add);

        List<CompletableFuture<Boolean>> answers = IntStream.rangeClosed(1, 3)
                .mapToObj(port -> lookup.isOwn(from(port)))
                .toList();
        tasks.forEach(Runnable::run);

        assertEquals(List.of(3), asked);
        assertEquals(
                List.of(false, true, false),
                answers.stream().map(answer -> answer.getNow(null)).toList());
    }

    @Test
    void client_whose_user_is_unknown_is_neither_trusted_nor_a_stranger() {
        OwnerLookup lookup = new OwnerLookup(connections -> Map.of(from(1), Owner.UNKNOWN), Runnable::run);

        assertTrue(lookup.isOwn(from(1)).isCompletedExceptionally());
    }

    private static ClientConnection from(int port) {
        return new ClientConnection(new InetSocketAddress("127.0.0.1", 2379), new InetSocketAddress("127.0.0.1", port));
    }
}
