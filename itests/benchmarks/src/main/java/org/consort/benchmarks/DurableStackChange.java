package org.consort.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.processes.Await;

/**
 * What the change of one setting costs a durable group: {@code DurableStackChange MEBIBYTES}. Three nodes in this JVM
 * change their stack repeatedly while one client writes: first with an empty store, then with a state of this size.
 *
 * <p>The pause is the client's slowest write during a change. The bytes are those by which the files of one node grow,
 * and include the client's writes. Both figures are medians.
 */
public final class DurableStackChange {

    private static final int MEMBERS = 3;
    private static final int FIRST_PORT = 17_890;
    private static final int WARM_UP_CHANGES = 30;
    private static final int CHANGES = 15;
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private record Cost(long pauseNanos, long writtenBytes) {}

    private final Group group;
    private final Path data;
    private int windowBytes = 1 << 20;

    private DurableStackChange(Group group, Path data) {
        this.group = group;
        this.data = data;
    }

    /** Prints a line for the empty store, and a line for the large state. */
    public static void main(String[] arguments) throws IOException {
        int mebibytes = Integer.parseInt(arguments[0]);
        RunFolders folders = RunFolders.configured(true);
        List<Node> nodes = new ArrayList<>();
        try {
            List<Group> groups = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                nodes.add(Node.start(NodeSettings.named("m" + i)
                        .with("tcp", "port", String.valueOf(FIRST_PORT + i))
                        .data(folders.data())));
                groups.add(nodes.get(i)
                        .join(GroupSettings.named("store")
                                .seeds("127.0.0.1:" + FIRST_PORT)
                                .protocol("quorum")
                                .with("quorum.storage", "durable")));
                groups.get(i).joined().join();
            }
            new DurableStackChange(groups.get(0), folders.data()).compare(mebibytes);
        } finally {
            nodes.forEach(Node::close);
            folders.remove();
        }
    }

    private void compare(int mebibytes) {
        Await.until(LIMIT, "all nodes vote", () -> group.status().voters().size() == MEMBERS);
        measure(WARM_UP_CHANGES);
        Cost empty = measure(CHANGES);
        print(0, empty, empty);
        LargeState.of("region", group, mebibytes).fill();
        // The last compaction of the fill must not count.
        measure(1);
        print(mebibytes, measure(CHANGES), empty);
    }

    private static void print(int mebibytes, Cost cost, Cost empty) {
        System.out.printf(
                Locale.ROOT,
                "state_mib=%d pause_ms=%.1f ratio=%.2f written_kib=%d%n",
                mebibytes,
                cost.pauseNanos() / 1e6,
                (double) cost.pauseNanos() / empty.pauseNanos(),
                cost.writtenBytes() >> 10);
    }

    private Cost measure(int changes) {
        Cost[] costs = new Cost[changes];
        Arrays.setAll(costs, i -> change());
        return new Cost(
                Arrays.stream(costs).mapToLong(Cost::pauseNanos).sorted().toArray()[changes / 2],
                Arrays.stream(costs).mapToLong(Cost::writtenBytes).sorted().toArray()[changes / 2]);
    }

    private Cost change() {
        Map<File, Long> before = files("m0");
        CompletableFuture<?> changed =
                group.admin().changeStack(group.stack().with("window.bytes", "" + ++windowBytes));
        long pauseNanos = 0;
        for (long end = System.nanoTime() + SETTLE_NANOS; !changed.isDone() || System.nanoTime() < end; ) {
            long begin = System.nanoTime();
            group.submit(ByteBuffer.allocate(1)).join();
            pauseNanos = Math.max(pauseNanos, System.nanoTime() - begin);
        }
        changed.join();
        Await.until(LIMIT, "no snapshot is being written", this::hasNoUnfinishedSnapshot);
        return new Cost(
                pauseNanos,
                files("m0").entrySet().stream()
                        .mapToLong(file -> file.getValue() - before.getOrDefault(file.getKey(), 0L))
                        .sum());
    }

    private boolean hasNoUnfinishedSnapshot() {
        for (int i = 0; i < MEMBERS; i++) {
            if (files("m" + i).keySet().stream().anyMatch(file -> file.getName().endsWith(".unfinished"))) {
                return false;
            }
        }
        return true;
    }

    /** The files of a node's log, with their sizes. */
    private Map<File, Long> files(String node) {
        Map<File, Long> sizes = new HashMap<>();
        File[] files = data.resolve(node).resolve("log-store").toFile().listFiles();
        if (files == null) {
            throw new IllegalStateException("node " + node + " has no log");
        }
        Arrays.stream(files).forEach(file -> sizes.put(file, file.length()));
        return sizes;
    }
}
