package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each node has a client that reads, changes and updates its own keys without waiting for the group. It takes a step at
 * any point at which the add-on waits. No two members change one key, so no edit may be lost or refused.
 */
class BusyClientsTest {

    private static final String APP = "app";

    @Test
    void every_key_ends_with_its_last_value_and_clients_read_their_own_edits() {
        for (int seed = 0; seed < 100; seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void client_can_update_a_new_configuration_while_the_group_creates_it() {
        SimulatedNode node = new SimulatedNode("a", new MemoryHistory());
        node.update(APP, Map.of("x", "1"));
        int[] requests = {0};
        node.afterRequest = () -> {
            // The first request reads, and the second one creates the configuration.
            if (++requests[0] == 2) {
                node.set(APP, "x", "2");
            }
            return true;
        };

        node.reconcile();
        node.reconcile();

        assertEquals(Map.of("x", "2"), node.effective(APP));
    }

    private static final class Run {

        final Random random;
        final MemoryHistory group = new MemoryHistory();
        final Map<String, Object> expected = new TreeMap<>(Map.of("first", "0"));
        final List<Client> clients = Stream.of("a", "b", "c").map(Client::new).toList();

        Run(int seed) {
            random = new Random(seed);
        }

        void run() {
            clients.get(0).node.update(APP, expected);
            clients.forEach(client -> client.node.reconcile());
            clients.forEach(client -> client.isBusy = true);
            for (int step = 0; step < 60; step++) {
                Client client = clients.get(random.nextInt(clients.size()));
                client.act();
                client.node.reconcile();
            }
            clients.forEach(client -> client.isBusy = false);
            clients.forEach(client -> client.node.reconcile());
            for (Client client : clients) {
                client.node.reconcile();
                assertEquals(expected, client.node.effective(APP));
                assertEquals(List.of(), client.node.log);
            }
        }

        final class Client {

            final SimulatedNode node;
            Optional<Map<String, Object>> read = Optional.empty();
            boolean isBusy;

            Client(String name) {
                node = new SimulatedNode(name, group);
                node.beforeWrite = pid -> act();
                node.afterRequest = () -> {
                    act();
                    return true;
                };
            }

            void act() {
                while (isBusy && random.nextBoolean()) {
                    read.ifPresentOrElse(this::update, () -> read = Optional.of(node.read(APP)));
                }
            }

            void update(Map<String, Object> properties) {
                String key = node.name + random.nextInt(3);
                assertEquals(expected.get(key), properties.get(key), key);
                // With few values, an edit often undoes the one before it.
                Optional<String> value = Optional.of("" + random.nextInt(3)).filter(any -> random.nextInt(5) > 0);
                Stream.of(properties, expected).forEach(map -> map.compute(key, (same, old) -> value.orElse(null)));
                node.update(APP, properties);
                read = Optional.empty();
            }
        }
    }
}
