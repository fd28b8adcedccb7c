package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.processes.Await;
import org.consort.quorum.QuorumFactory;
import org.consort.tcp.TcpTransportFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a node without a data directory refuses durable storage. Such a node has only a temporary directory, where
 * a log would not survive a reboot.
 */
class NoDataDirectoryTest {

    private static final String ADVICE = "set NodeSettings.data";
    private static final GroupSettings GROUP =
            GroupSettings.named("g").with("bootstrap.delay.ms", "0").protocol("quorum");
    private static final GroupSettings DURABLE = GROUP.with("quorum.storage", "durable");

    @TempDir
    private Path folder;

    @Test
    void node_without_a_data_directory_cannot_bootstrap_a_durable_group() {
        try (Node node = open("a", false)) {
            assertAdvises(assertThrows(IllegalArgumentException.class, () -> node.join(DURABLE)));
        }
    }

    @Test
    void node_without_a_data_directory_rejects_a_change_to_a_durable_stack() {
        try (Node a = open("a", true);
                Node b = open("b", false)) {
            Group group = a.join(GROUP);
            b.join(seededBy(group)).joined().join();

            var change = group.admin().changeStack(ProtocolStack.of("quorum").with("storage", "durable"));

            assertAdvises(assertThrows(CompletionException.class, change::join));
        }
    }

    @Test
    void node_without_a_data_directory_does_not_join_a_durable_group() throws Exception {
        try (Node a = open("a", true);
                Node b = open("b", false)) {
            Group group = a.join(DURABLE);

            Group joiner = b.join(seededBy(group));

            Await.until("the reason", () -> joiner.stateDetail().contains(ADVICE), joiner::stateDetail);
            assertEquals(1, group.view().size());
        }
    }

    private static void assertAdvises(Exception refusal) {
        assertTrue(refusal.getMessage().contains(ADVICE), refusal.getMessage());
    }

    private static GroupSettings seededBy(Group member) {
        return GROUP.seeds(member.joined().join().oldest().addresses().get("tcp"));
    }

    private Node open(String name, boolean hasDataDirectory) {
        return ConsortNode.open(
                NodeSettings.named(name).with("tcp", "port", "0"),
                new HostModules(List.of(new TcpTransportFactory()), List.of(new QuorumFactory()), List.of()),
                new JvmEnvironment(name, folder.resolve(name), hasDataDirectory));
    }
}
