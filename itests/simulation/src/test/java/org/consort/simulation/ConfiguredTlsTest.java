package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.StackChangeResult;
import org.consort.host.ConsortNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests groups that are configured to use TLS. Each node has both the plain transport {@code sim} and the transport
 * {@code tls} open.
 */
class ConfiguredTlsTest extends Scenarios {

    @BeforeEach
    void openBothTransports() {
        cluster.seeds("a");
        cluster.transports = List.of("sim", "tls");
    }

    private Outcome<StackChangeResult> moveTo(String transport) {
        CompletableFuture<Outcome<StackChangeResult>> outcome = Outcome.of(
                cluster.group("a").admin().changeStack(cluster.stack().over(transport)));
        cluster.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    /**
     * Asserts that a joiner on the plain transport gets no response. A member that still listened there would reply
     * that the group runs on 'tls'.
     */
    private void assertPlainTransportIsNotAnswered() {
        cluster.transports = List.of("sim");
        cluster.settings = cluster.settings.transport("sim").seeds("sim-a").with("bootstrap", "never");
        Group stranger = cluster.start("stranger");
        assertEquals(0, cluster.framesIn(5_000, (from, to, frame) -> to.name().equals("stranger")));
        assertEquals(Group.State.JOINING, stranger.state());
    }

    @Test
    void group_configured_with_tls_neither_responds_on_a_plain_transport_nor_switches_to_it() {
        cluster.settings = cluster.settings.transport("tls").seeds("tls-a");
        cluster.startAll("a", "b");

        assertTrue(moveTo("sim").toString().contains("transport 'sim' has no TLS"));
        assertPlainTransportIsNotAnswered();
    }

    /** With a delay of 0, the links on the plain transport are still up when the configuration changes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void group_that_switched_to_tls_stops_using_the_plain_transport_once_tls_is_configured(int afterMillis) {
        cluster.startAll("a", "b");
        assertInstanceOf(Outcome.Done.class, moveTo("tls"));
        cluster.await(
                "the move of b", () -> cluster.group("b").stack().transport().equals("tls"));
        cluster.run(afterMillis);
        for (String name : List.of("a", "b")) {
            ConsortNode.setConfiguredTransport(cluster.group(name), "tls", cluster.transport(name, "tls"));
        }

        assertPlainTransportIsNotAnswered();
        cluster.submit("b", "after");
    }

    @Test
    void a_node_that_is_configured_with_tls_does_not_follow_its_peers_to_a_plain_transport() {
        cluster.startAll("a");
        cluster.settings = cluster.settings.transport("tls").seeds("tls-a");
        Group joiner = cluster.start("b");

        cluster.await("the reason", () -> joiner.stateDetail().contains("transport 'sim' has no TLS"));
        cluster.run(5_000);
        assertEquals(1, cluster.group("a").view().size());
        assertTrue(joiner.stateDetail().contains("transport 'sim' has no TLS"), joiner.stateDetail());
    }

    @Test
    void the_status_of_a_link_has_the_name_of_its_transport() {
        cluster.transports = List.of("sim");
        cluster.startAll("a", "b");
        for (String name : List.of("a", "b")) {
            cluster.jvm(name).openTransport("fast", "sim");
        }
        assertInstanceOf(Outcome.Done.class, moveTo("fast"));

        assertTrue(cluster.group("a").admin().security().links().stream()
                .anyMatch(link -> link.transport().equals("fast")));
    }
}
