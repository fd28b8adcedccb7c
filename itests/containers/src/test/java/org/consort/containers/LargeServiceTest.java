package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.service.ReadOnly;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A durable service with 200 MiB of state that can't be compressed, on three nodes with heaps of 1 GiB. */
@Tag("full")
@Tag("soak")
class LargeServiceTest {

    private static final int BLOCK_BYTES = 64 << 10;
    private static final int BLOCKS = (200 << 20) / BLOCK_BYTES;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<Integer> ports = new ArrayList<>();

    @TempDir
    private Path data;

    @BeforeEach
    void choosePorts() throws IOException {
        for (int i = 0; i < 3; i++) {
            ports.add(TestHome.freePort());
        }
    }

    @Test
    void service_state_survives_a_restart_of_one_or_all_nodes_without_executing_calls_again() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.onLoopback()) {
            NodeProcess[] nodes = {start(cluster, 0), start(cluster, 1), start(cluster, 2)};
            for (NodeProcess node : nodes) {
                node.await("ready", LIMIT);
            }
            nodes[0].send("add " + BLOCKS);
            nodes[0].await("added", LIMIT);

            nodes[0].stop();
            nodes[0] = start(cluster, 0);
            assertEquals("0", nodes[0].await("ready", LIMIT), "calls that the new object has executed");
            nodes[0].send("add 1");
            nodes[0].await("added", LIMIT);
            String contents = nodes[1].ask("contents");
            assertTrue(contents.startsWith(BLOCKS + 1 + " "), contents);

            Stream.of(nodes).forEach(node -> node.process().toHandle().destroy());
            Stream.of(nodes).forEach(NodeProcess::stop);
            for (NodeProcess node : List.of(start(cluster, 0), start(cluster, 1), start(cluster, 2))) {
                assertEquals("0", node.await("ready", LIMIT), "calls that the new object has executed");
                assertEquals(contents, node.ask("contents"));
                Await.until("a healthy node", () -> node.ask("conditions").equals("[]"), () -> node.ask("conditions"));
            }
        }
    }

    private NodeProcess start(ProcessCluster cluster, int index) throws IOException {
        List<String> options = List.of("-Xmx1g", "-XX:+ExitOnOutOfMemoryError", "-Dconsort.data=" + data);
        return cluster.start(
                Program.java(options, Archivist.class, index, ports).errorsTo(data.resolve(index + ".log")));
    }

    public interface Archive {
        void add(byte[] block);

        /** Returns the number of blocks and their checksum. */
        @ReadOnly
        String contents();
    }

    /** The implementation of the service, which is also the main class of each node process. */
    static final class Archivist implements Archive, Replicated {
        private final List<byte[]> blocks = new ArrayList<>();
        private volatile int executed;

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // The non-atomic increment is safe, because calls never overlap.
        public void add(byte[] block) {
            executed++;
            blocks.add(block);
        }

        @Override
        public String contents() {
            CRC32C checksum = new CRC32C();
            blocks.forEach(checksum::update);
            return blocks.size() + " " + checksum.getValue();
        }

        @Override
        public void save(OutputStream out) throws IOException {
            for (byte[] block : blocks) {
                out.write(block);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            blocks.clear();
            while (in.available() > 0) {
                blocks.add(in.readNBytes(BLOCK_BYTES));
            }
        }

        public static void main(String[] arguments) throws IOException {
            int index = Integer.parseInt(arguments[0]);
            Node node = Node.start(NodeSettings.named("n" + index).with("tcp", "port", arguments[1 + index]));
            Group group = node.join(GroupSettings.named("archive")
                    .protocol("quorum")
                    .with("quorum.storage", "durable")
                    .with("policy", "static")
                    .with("static.members", "n0,n1,n2")
                    // The three nodes share one disk and the processors with other tests.
                    .with("leave.checkpoint.ms", "50000")
                    .with("suspicion.timeout.ms", "10000")
                    .seeds(Stream.of(arguments)
                            .skip(1)
                            .map(port -> "127.0.0.1:" + port)
                            .toArray(String[]::new)));
            Services services = group.get(Services.class);
            Archivist object = new Archivist();
            services.replicate(Archive.class, "archive", object).active();
            services.ready("archive").join();
            System.out.println("ready " + object.executed);
            serve(group, services.proxy(Archive.class, "archive", LIMIT));
        }

        private static void serve(Group group, Archive archive) throws IOException {
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            Random random = new Random(1);
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                if (command.equals("contents")) {
                    System.out.println("contents " + archive.contents());
                } else if (command.equals("conditions")) {
                    System.out.println("conditions " + group.status().conditions());
                } else {
                    byte[] block = new byte[BLOCK_BYTES];
                    for (int left = Integer.parseInt(command.substring("add ".length())); left > 0; left--) {
                        random.nextBytes(block);
                        archive.add(block);
                    }
                    System.out.println("added");
                }
            }
        }
    }
}
