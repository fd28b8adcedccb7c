package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.processes.Await;
import org.consort.quorum.QuorumFactory;
import org.consort.tcp.TcpTransportFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the defaults of a node without a data directory that other machines could reach. */
class ExposedNodeTest {
    private static final String ALL = "0.0.0.0";
    private static final GroupSettings GROUP = GroupSettings.named("g")
            .protocol("quorum")
            .with("bootstrap.delay.ms", "0")
            .with("security.unprotected", "true");

    @TempDir
    private Path folder;

    @Test
    void exposed_node_keeps_its_group_in_the_default_directory() {
        try (Node node = open("a", ALL, 0)) {
            Group group = node.join(GROUP);
            group.joined().join();
            group.get(Database.class).create("stock").join();
        }

        try (Node node = open("a", ALL, 0)) {
            Group group = node.join(GROUP);
            group.joined().join();
            assertTrue(group.get(Database.class).tables().containsKey("stock"));
        }
    }

    @Test
    void node_on_the_loopback_address_creates_no_default_directory() {
        try (Node node = open("a", "127.0.0.1", 0)) {
            node.join(GROUP).joined().join();
        }

        assertFalse(Files.exists(folder.resolve("default")));
    }

    @Test
    void exposed_node_that_cannot_write_the_default_directory_does_not_join() throws IOException {
        Files.createFile(folder.resolve("default"));

        try (Node node = open("a", ALL, 0)) {
            String why = assertThrows(UncheckedIOException.class, () -> node.join(GROUP))
                    .getMessage();
            assertTrue(why.contains("must remember its group") && why.contains("consort.data"), why);
        }
    }

    @Test
    void node_that_keeps_no_files_does_not_move_to_an_exposed_transport() {
        try (Node node = open("a", "127.0.0.1", 0)) {
            Group group = node.join(GROUP);
            group.joined().join();

            var move = group.admin().changeStack(group.stack().over("exposed"));

            String why = assertThrows(CompletionException.class, move::join).getMessage();
            assertTrue(why.contains("must remember its group"), why);
        }
    }

    @Test
    void first_seed_bootstraps_a_durable_group_only_when_most_seeds_have_answered() throws Exception {
        List<Integer> ports = List.of(TestHome.freePort(), TestHome.freePort(), TestHome.freePort());
        GroupSettings durable = GROUP.with("quorum.storage", "durable")
                .seeds(ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new));
        try (Node a = open("a", ALL, ports.get(0));
                Node b = open("b", ALL, ports.get(1))) {
            Group first = a.join(durable);
            Await.until("the reason", () -> first.stateDetail().contains("most of its seeds"), first::stateDetail);

            assertEquals(2, b.join(durable).joined().join().size());
        }
    }

    private Node open(String name, String bind, int port) {
        JvmEnvironment environment = new JvmEnvironment(name, folder.resolve("temporary-" + name), false);
        environment.setDefaultDirectory(folder.resolve("default").resolve(name));
        return ConsortNode.open(
                NodeSettings.named(name)
                        .with("tcp", "bind", bind)
                        .with("tcp", "advertised", "127.0.0.1")
                        .with("tcp", "port", String.valueOf(port))
                        .with("exposed", "type", "tcp")
                        .with("exposed", "bind", ALL)
                        .with("exposed", "advertised", "127.0.0.1")
                        .with("exposed", "port", "0"),
                new HostModules(
                        List.of(new TcpTransportFactory()),
                        List.of(new QuorumFactory()),
                        List.of(new DatabaseFactory())),
                environment);
    }
}
