package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each node has the plain transport {@code test} open beside the transport {@code tls}. */
class ConfiguredTlsTest {

    private final TestCluster cluster = new TestCluster("a");

    @BeforeEach
    void openBothTransports() {
        cluster.transports = List.of("test", "tls");
    }

    private Outcome<StackChangeResult> moveTo(String transport) {
        CompletableFuture<Outcome<StackChangeResult>> outcome = Outcome.of(cluster.group("a")
                .admin()
                .changeStack(ProtocolStack.of("sequencer").over(transport)));
        cluster.network.await("an outcome", outcome::isDone);
        return outcome.join();
    }

    /** A member that hears a joiner on the plain transport tells it that the group runs on 'tls'. */
    private void assertPlainTransportIsNotAnswered() {
        long frames = cluster.transport("a").frames;
        cluster.transports = List.of("test");
        cluster.settings = cluster.settings.transport("test").seeds("at-a").with("bootstrap", "never");
        Group stranger = cluster.start("stranger");
        cluster.network.run(5_000);
        assertEquals(Group.State.JOINING, stranger.state());
        assertEquals(frames, cluster.transport("a").frames);
    }

    @Test
    void a_group_that_is_configured_with_tls_neither_answers_on_a_plain_transport_nor_moves_there() {
        cluster.settings = cluster.settings.transport("tls").seeds("tls-a");
        cluster.startAll("a", "b");

        assertTrue(moveTo("test").toString().contains("transport 'test' has no TLS"));
        assertPlainTransportIsNotAnswered();
    }

    @Test
    void a_group_moves_to_tls_and_gives_up_the_plain_transport_when_its_configuration_follows() {
        cluster.startAll("a", "b");
        assertInstanceOf(Outcome.Done.class, moveTo("tls"));
        cluster.network.run(1_000);
        for (String name : List.of("a", "b")) {
            ConsortNode.setConfiguredTransport(cluster.group(name), "tls", cluster.transport("tls", name));
        }

        assertPlainTransportIsNotAnswered();
        cluster.submit("b", "after");
    }

    @Test
    void a_node_that_is_configured_with_tls_does_not_follow_its_peers_to_a_plain_transport() {
        cluster.startAll("a");
        cluster.settings = cluster.settings.transport("tls").seeds("tls-a");
        Group joiner = cluster.start("b");

        cluster.network.await("the reason", () -> joiner.stateDetail().contains("transport 'test' has no TLS"));
        cluster.network.run(5_000);
        assertEquals(1, cluster.group("a").view().size());
        assertTrue(joiner.stateDetail().contains("transport 'test' has no TLS"), joiner.stateDetail());
    }

    @Test
    void the_status_of_a_link_has_the_name_of_its_transport() {
        cluster.transports = List.of("test");
        cluster.startAll("a", "b");
        for (String name : List.of("a", "b")) {
            Objects.requireNonNull(cluster.modules.get(name))
                    .transports
                    .put("fast", new TestTransport(cluster.network, "test", "fast-" + name));
        }
        assertInstanceOf(Outcome.Done.class, moveTo("fast"));

        assertTrue(cluster.group("a").admin().security().links().stream()
                .anyMatch(link -> link.transport().equals("fast")));
    }
}
