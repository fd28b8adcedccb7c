package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.database.machine.DatabaseFactory;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.kernel.modules.HostModules;
import org.consort.objects.DistributedMap;
import org.consort.processes.Await;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.tcp.TcpTransportFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that a stack that Ratis cannot support is refused before the switch, and that the group continues. */
@Execution(ExecutionMode.CONCURRENT)
class RefusalTest {

    private static final ProtocolStack RATIS = ProtocolStack.of("ratis");
    private static final GroupSettings GROUP = GroupSettings.named("g").with("bootstrap.delay.ms", "0");

    private final RatisFactory ratis = new RatisFactory();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
        ratis.awaitShutdown();
    }

    @Test
    void switch_to_ratis_is_refused_for_a_durable_group() {
        Group a = node("a", ratis).join(GROUP.protocol("quorum").with("quorum.storage", "durable"));

        assertRefused(a, RATIS, "this stack would delete it");
        assertRefused(a, RATIS.with("storage", "durable"), "use protocol quorum");
    }

    @Test
    void switch_to_ratis_is_refused_with_the_last_survivor_policy() {
        assertRefused(node("a", ratis).join(GROUP.with("policy", "last-survivor")), RATIS, "policy last-survivor");
    }

    @Test
    void switch_to_ratis_is_refused_if_a_member_lacks_the_module() {
        Group a = node("a", ratis).join(GROUP);
        node("b").join(seeded(a)).joined().join();

        assertRefused(a, RATIS, "b can't: it has no protocol 'ratis'");
    }

    @Test
    void switch_to_ratis_is_refused_while_a_members_data_directory_is_unwritable() throws IOException {
        Group a = node("a", ratis).join(GROUP);
        node("b", ratis).join(seeded(a)).joined().join();
        Files.createFile(folder.resolve("b"));

        assertRefused(a, RATIS, "can't create a directory in " + folder.resolve("b"));
        Files.delete(folder.resolve("b"));
        a.admin().changeStack(RATIS).join();
    }

    @Test
    void joiner_with_an_unwritable_data_directory_is_not_admitted_and_reports_why() throws Exception {
        Group a = node("a", ratis).join(GROUP.protocol("ratis"));
        Files.createFile(folder.resolve("b"));
        Group b = node("b", ratis).join(seeded(a));

        Await.until("the reason", () -> b.stateDetail().contains("can't create a directory"), b::stateDetail);
        a.submit(ByteBuffer.allocate(1)).join();
        assertEquals(1, a.view().number());
    }

    @Test
    @Tag("full")
    void member_forced_to_ratis_with_an_unwritable_directory_rejoins_and_keeps_its_large_state() throws Exception {
        Files.createFile(folder.resolve("b"));
        Group b = node("b", ratis).join(GROUP, new DatabaseFactory());
        b.joined().join();
        var map = DistributedMap.of(b, "map", String.class, String.class);
        for (int i = 0; i < 20; i++) {
            map.put("key" + i, "x".repeat(500_000));
        }
        MemberId before = b.self();

        b.admin().changeStack(RATIS, Force.EVEN_IF_ORDERING).join();

        Await.until("the return", () -> !b.self().equals(before) && b.state() == Group.State.ACTIVE, b::stateDetail);
        assertEquals(20, map.size());
    }

    private static void assertRefused(Group group, ProtocolStack stack, String reason) {
        group.joined().join();
        long epoch = group.epoch();
        String message = assertThrows(CompletionException.class, group.admin().changeStack(stack)::join)
                .getMessage();
        assertTrue(message.contains(reason), message);
        group.submit(ByteBuffer.allocate(1)).join();
        assertEquals(epoch, group.epoch());
    }

    private static GroupSettings seeded(Group by) {
        return GROUP.seeds(by.joined().join().oldest().addresses().get("tcp"));
    }

    private Node node(String name, ProtocolFactory... more) {
        List<ProtocolFactory> protocols = new ArrayList<>(List.of(new RingFactory(), new QuorumFactory()));
        protocols.addAll(List.of(more));
        Node node = ConsortNode.open(
                NodeSettings.named(name).with("tcp", "port", "0"),
                new HostModules(List.of(new TcpTransportFactory()), protocols, List.of()),
                new JvmEnvironment(name, folder.resolve(name), name.equals("a")));
        open.push(node);
        return node;
    }
}
