package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.objects.DistributedCounter;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.spi.Settings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that plain JVMs with small heaps can order much more data than they can keep. */
@Tag("outside")
class RatisVolumeTest {

    private static final long TOTAL_BYTES = 5_000_000_000L;
    private static final int MESSAGE_BYTES = 16_000;

    /** The expected maximum disk usage: the default of {@code ratis.log.bytes}, plus four segments. */
    private static final long DISK_LIMIT_BYTES = 144 << 20;

    @TempDir
    private Path folder;

    @Test
    void memory_and_disk_stay_bounded_over_5_gb_and_a_member_joins_afterwards() throws Exception {
        AtomicLong largest = new AtomicLong();
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
        sampler.scheduleWithFixedDelay(
                () -> Stream.of("a", "b", "c")
                        .forEach(name -> largest.accumulateAndGet(
                                size(folder.resolve(name).toFile()), Math::max)),
                0,
                100,
                TimeUnit.MILLISECONDS);
        try (ProcessCluster cluster = ProcessCluster.onLoopback()) {
            String seed = start(cluster, "a", "");
            start(cluster, "b", seed);
            start(cluster, "c", seed);
            long each = TOTAL_BYTES / 3 / MESSAGE_BYTES + 1;
            cluster.nodes().forEach(node -> node.send(String.valueOf(each)));
            for (NodeProcess node : cluster.nodes()) {
                System.out.println("ratis: sent " + node.await("sent", Duration.ofMinutes(30)));
            }

            start(cluster, "d", seed);
            cluster.get(3).send("1");
            String report = cluster.get(3).await("sent", Await.LONG);
            System.out.println(
                    "ratis: the joiner sent " + report + "; at most " + (largest.get() >> 20) + " MiB on disk");
            assertTrue(report.contains("view=4 counted=" + (3 * each + 1) + " "), report);
            assertTrue(largest.get() > 0 && largest.get() <= DISK_LIMIT_BYTES, largest + " bytes on disk");
        } finally {
            sampler.shutdownNow();
        }
    }

    private String start(ProcessCluster cluster, String name, String seed) throws Exception {
        List<String> options = List.of(
                "-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr", "-Dconsort.data=" + folder);
        Path log = Path.of("target", "volume-" + name + ".log");
        return cluster.start(Program.java(options, Sender.class, name, seed).errorsTo(log))
                .await("joined", Await.LONG);
    }

    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(RatisVolumeTest::size).sum();
    }

    /** A node that reads a number from each line of its input, and submits that many messages. */
    public static final class Sender {
        public static void main(String[] arguments) {
            Node node = Node.start(NodeSettings.named(arguments[0]).with("tcp", "port", "0"));
            Group group = node.join(GroupSettings.named("g")
                    .protocol("ratis")
                    .seeds(Settings.items(arguments[1]).toArray(String[]::new)));
            System.out.println(
                    "joined " + group.joined().join().oldest().addresses().get("tcp"));
            for (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNextLong(); ) {
                long count = in.nextLong();
                Queue<CompletableFuture<?>> window = new ArrayDeque<>();
                for (long i = 0; i < count; i++) {
                    window.add(group.submit(ByteBuffer.allocate(MESSAGE_BYTES)));
                    if (window.size() > 64) {
                        window.remove().join();
                    }
                }
                window.forEach(CompletableFuture::join);
                long counted = DistributedCounter.of(group, "messages").addAndGet(count);
                System.gc();
                long heapMib = (Runtime.getRuntime().totalMemory()
                                - Runtime.getRuntime().freeMemory())
                        >> 20;
                System.out.println("sent " + count + " view=" + group.view().number() + " counted=" + counted
                        + " heap_mib=" + heapMib);
            }
        }
    }
}
