package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.aeron.AeronTransportFactory;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.processes.Await;
import org.consort.ring.RingFactory;
import org.consort.tcp.TcpTransportFactory;
import org.consort.testkit.sim.InterceptedProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a protocol that blocks the event loop of every node. Neither the protocol's group nor another group on the same
 * event loop may lose its state. See ADR 62.
 */
@Tag("full")
class ProtocolHangTest {

    private final Semaphore release = new Semaphore(0);
    private final List<ConsortNode> nodes = new ArrayList<>();
    private final List<JvmEnvironment> environments = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(ConsortNode::halt);
        environments.forEach(JvmEnvironment::close);
    }

    /**
     * The three cases hang during the vote on the stack change, during an epoch, and during the clean-up after an
     * exception.
     */
    @ParameterizedTest
    @CsvSource({"tcp, create,", "aeron, flush,", "tcp, stop, start"})
    void groups_continue_on_a_new_thread_when_a_protocol_hangs(String transport, String hangs, String fails)
            throws Exception {
        start(transport, new InterceptedProtocol("faulty", new RingFactory(), (node, method) -> {
            if (method.equals(fails)) {
                throw new IllegalStateException("planted");
            }
            if (method.equals(hangs) && node.matches("[ab]")) {
                release.acquireUninterruptibly();
            }
        }));
        Group faulty = groups.get(0);
        Group other = groups.get(1);
        faulty.get(Database.class).create("before").join();
        other.get(Database.class).create("before").join();

        faulty.admin().changeStack(ProtocolStack.of("faulty"));
        await(
                "the report",
                () -> faulty.stateDetail().contains("hangs in protocol 'faulty' (class org.consort.testkit"));
        assertEquals(Group.State.BLOCKED, faulty.state());
        await(
                "new members",
                () -> groups.stream()
                        .allMatch(group -> !"0".equals(group.statistics().text("rejoins")) && isComplete(group)));

        // Unblock the old threads, which must not affect the groups any more.
        release.release(nodes.size());
        for (Group group : groups) {
            group.get(Database.class).create("after-" + group.self().name()).join();
            assertTrue(group.get(Database.class).tables().containsKey("before"));
            assertEquals("ring", group.stack().protocol());
        }
        assertEquals(0, other.statistics().number("protocol.failures"));
    }

    private void start(String transport, InterceptedProtocol faulty) throws Exception {
        HostModules modules = new HostModules(
                List.of(new TcpTransportFactory(), new AeronTransportFactory()),
                List.of(new RingFactory(), faulty),
                List.of(new DatabaseFactory()));
        List<Integer> ports = List.of(TestHome.freePort(), TestHome.freePort());
        String[] seeds = ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
        for (String name : List.of("a", "b")) {
            JvmEnvironment environment = new JvmEnvironment(name, folder.resolve(name), false);
            environments.add(environment);
            NodeSettings settings = NodeSettings.named(name)
                    .with(transport, "port", ports.get(nodes.size()).toString())
                    .with(transport, "loops", "1");
            ConsortNode node = ConsortNode.open(settings, modules, environment);
            nodes.add(node);
            for (String group : List.of("faulty", "other")) {
                groups.add(node.join(GroupSettings.named(group)
                        .protocol("ring")
                        .transport(transport)
                        .seeds(seeds)));
            }
        }
        await("the groups", () -> groups.stream().allMatch(this::isComplete));
    }

    private boolean isComplete(Group group) {
        return group.state() == Group.State.ACTIVE && group.view().size() == nodes.size();
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Await.until(
                what,
                condition,
                () -> groups.stream().map(Group::status).toList().toString());
    }
}
