package org.consort.benchmarks;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.memory.Memory;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.processes.Await;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Benchmarks plain reads from the shared memory of a single-member group, and the same reads from a local buffer for
 * comparison.
 */
@State(Scope.Thread)
public class MemoryReads {

    private static final int BYTES = 1 << 20;
    private static final int READS = 1024;
    private static final String PORT = "17850";

    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final int[] offsets = new int[READS];
    private Node node;
    private Region region;
    private Region dirty;
    private int next;

    /** Starts a single-member group, and creates and fills a memory region. */
    @Setup
    public void start() throws Exception {
        System.setProperty(
                "consort.data",
                Files.createTempDirectory(Path.of("target"), "jmh").toString());
        node = Node.start(NodeSettings.named("jmh").with("tcp", "port", PORT));
        Group group = node.join(GroupSettings.named("jmh"));
        group.joined().get();
        Await.until(Duration.ofSeconds(30), "a group", () -> group.view().size() == 1);
        Memory memory = group.get(Memory.class);
        memory.create("r", BYTES).join();
        region = written(memory);
        dirty = Session.on(memory).region("r");
        dirty.setLong(0, 1);
        Random random = new Random(1);
        for (int i = 0; i < READS; i++) {
            offsets[i] = 8 + 8 * random.nextInt(BYTES / 8 - 1);
        }
    }

    private Region written(Memory memory) {
        Session session = Session.on(memory);
        Region all = session.region("r");
        for (int at = 0; at < BYTES; at += 8) {
            buffer.putLong(at, at * 31L);
            all.setLong(at, at * 31L);
        }
        session.release().join();
        return all;
    }

    @TearDown
    public void stop() {
        node.close();
    }

    private int offset() {
        return offsets[next++ & READS - 1];
    }

    /** Reads a long from a local buffer. */
    @Benchmark
    public long bufferLong() {
        return buffer.getLong(offset());
    }

    /** Reads a long from the shared memory. */
    @Benchmark
    public long sharedLong() {
        return region.getLong(offset());
    }

    /** Reads an int from a local buffer. */
    @Benchmark
    public int bufferInt() {
        return buffer.getInt(offset());
    }

    /** Reads an int from the shared memory. */
    @Benchmark
    public int sharedInt() {
        return region.getInt(offset());
    }

    /** Reads a long from the shared memory, in a session that has an unreleased write at another offset. */
    @Benchmark
    public long sharedLongUnreleased() {
        return dirty.getLong(offset());
    }
}
