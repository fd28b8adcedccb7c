package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three Vert.x processes with the default timeouts, which are killed, paused and stopped. */
class ProcessesTest {

    private final TestCluster settings = new TestCluster();
    private final ProcessCluster cluster = ProcessCluster.onLoopback();

    @AfterEach
    void close() {
        cluster.close();
    }

    private NodeProcess start(List<String> options) throws Exception {
        NodeProcess node = cluster.start(Program.java(options, BankNode.class));
        node.await("joined", Await.LONG);
        return node;
    }

    private NodeProcess start() throws Exception {
        return start(settings.nextJvmOptions());
    }

    private static void awaitAnswer(NodeProcess node, String command, String part) {
        Await.until(command + " to answer " + part, () -> node.ask(command).contains(part));
    }

    private static int verticles(NodeProcess... nodes) throws IOException, InterruptedException {
        int sum = 0;
        for (NodeProcess node : nodes) {
            sum += Integer.parseInt(node.ask("verticles"));
        }
        return sum;
    }

    /** Gives a node a consumer, an HA verticle and a lock, and lets another node cache that consumer. */
    private static void prepare(NodeProcess victim, NodeProcess other) throws Exception {
        victim.ask("consume victim");
        victim.ask("deploy");
        assertEquals("true", victim.ask("lock"));
        assertEquals("written", victim.ask("put old"));
        assertEquals("here", other.ask("request victim"));
    }

    @Test
    void killed_node_loses_its_consumer_lock_and_verticle_but_not_its_data() throws Exception {
        NodeProcess a = start();
        NodeProcess b = start();
        NodeProcess c = start();
        prepare(a, b);

        cluster.kill(a);

        assertEquals("true", b.ask("lock"));
        assertEquals("old", b.ask("get"));
        awaitAnswer(b, "request victim", "NO_HANDLERS");
        Await.until("the failover", () -> verticles(b, c) > 0);
        NodeProcess d = start();
        awaitAnswer(b, "nodes", "3");
        awaitAnswer(c, "nodes", "3");
        assertEquals(1, verticles(b, c, d));
    }

    @Test
    void paused_node_rejoins_with_its_consumer_and_overwrites_nothing_under_its_lost_lock() throws Exception {
        NodeProcess a = start();
        NodeProcess b = start();
        NodeProcess c = start();
        prepare(a, b);

        NodeProcess.signal("STOP", a.process().toHandle());
        assertEquals("true", b.ask("lock"));
        assertEquals("written", b.ask("put new"));
        awaitAnswer(b, "request victim", "NO_HANDLERS");
        Await.until("the failover", () -> verticles(b, c) > 0);
        NodeProcess.signal("CONT", a.process().toHandle());

        String answer = a.ask("put stale");
        assertTrue(answer.contains("RejectedException") || answer.contains("OutcomeUnknownException"), answer);
        awaitAnswer(b, "request victim", "here");
        awaitAnswer(b, "nodes", "3");
        awaitAnswer(a, "verticles", "0");
        assertNotEquals("stale", b.ask("get"));
        assertEquals(1, verticles(a, b, c));
        a.ask("unlock");
        assertEquals("written", a.ask("put again"));
    }

    @Test
    void sigterm_stops_the_verticles_before_the_node_saves_its_state(@TempDir Path data) throws Exception {
        List<String> options = new ArrayList<>(settings.nextJvmOptions());
        options.addAll(List.of("-Dconsort.node.name=a", "-Dconsort.data=" + data));
        NodeProcess first = start(options);
        first.ask("deploy");

        first.stop();

        assertEquals("teller stopped", start(options).ask("get"));
    }

    @Test
    void exit_on_an_event_loop_does_not_wait_for_vertx_to_close() throws Exception {
        NodeProcess node = start();

        node.send("exit");

        assertTrue(node.process().waitFor(15, TimeUnit.SECONDS));
        assertEquals(3, node.process().exitValue());
    }
}
