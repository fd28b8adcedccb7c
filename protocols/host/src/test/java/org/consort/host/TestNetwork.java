package org.consort.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consort.Registration;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.spi.MemoryShare;

/**
 * A simulated network for tests: one queue of events, virtual time, links that can be cut. Everything runs on the
 * caller's thread.
 */
final class TestNetwork {

    static final long MILLI = 1_000_000L;

    private record Event(long atNanos, long order, Runnable task) {}

    final Map<String, TestTransport> transports = new TreeMap<>();
    final TestReporters reporters = new TestReporters(this);
    /** The nodes whose heartbeats never arrive. */
    final Set<String> withoutHeartbeats = new HashSet<>();

    private final Set<String> cuts = new HashSet<>();
    private final Set<String> refused = new HashSet<>();
    private final Set<String> strangers = new HashSet<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final Random random = new Random(7);
    private final Path directory;
    /** Whether nodes find their files again when they restart. */
    boolean keepsFiles;
    /** How long it takes until a dial of a silent address fails. */
    long dialTimeoutNanos;

    final Set<String> vacant = new HashSet<>();

    /** The heap of nodes that are started from now on. */
    long heapBytes = MemoryShare.NOMINAL_HEAP_BYTES;

    /** How many frames may be on their way over one link. */
    int room = Integer.MAX_VALUE;

    long latencyNanos = MILLI / 10;

    private long nowNanos = 1_000;
    private long order;

    /** What a node is told when it looks a name up. */
    interface Names {
        List<String> look(String node, String host) throws IOException;
    }

    Names names = (node, host) -> {
        throw new UnknownHostException(host);
    };

    TestNetwork() {
        try {
            directory = Files.createTempDirectory(Path.of("target"), "host");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long nowNanos() {
        return nowNanos;
    }

    void after(long nanos, Runnable task) {
        events.add(new Event(nowNanos + nanos, order++, task));
    }

    void afterLatency(Runnable task) {
        after(latencyNanos, task);
    }

    /** Runs events for this time. */
    void run(long millis) {
        long until = nowNanos + millis * MILLI;
        while (!events.isEmpty() && events.peek().atNanos() <= until) {
            step();
        }
        nowNanos = until;
    }

    /** Runs events until the condition holds; fails after ten virtual minutes. */
    void await(String what, BooleanSupplier condition) {
        long until = nowNanos + 600_000 * MILLI;
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().atNanos() > until) {
                throw new AssertionError("waited in vain for: " + what);
            }
            step();
        }
    }

    private void step() {
        Event next = events.remove();
        nowNanos = Math.max(nowNanos, next.atNanos());
        next.task().run();
    }

    /** Nothing that one sends reaches the other any more. */
    void cut(String from, String to) {
        cuts.add(from + ">" + to);
    }

    void cutBoth(String a, String b) {
        cut(a, b);
        cut(b, a);
    }

    /** From now on, the node at an address has another secret than the others. */
    void changeSecret(String address) {
        strangers.add(address);
    }

    boolean isDenied(String from, String to) {
        return strangers.contains(from) != strangers.contains(to);
    }

    /** Something between two nodes resets their connections and refuses new ones, so each takes the other for dead. */
    void refuseBoth(String a, String b) {
        Set<String> both = Set.of(a + ">" + b, b + ">" + a);
        refused.addAll(both);
        transports.values().forEach(transport -> transport.breakLinks(both));
    }

    boolean isRefused(String from, String to) {
        return refused.contains(from + ">" + to);
    }

    void refuse(String from, String to) {
        refused.add(from + ">" + to);
    }

    /** What was lost shows as broken links now. */
    void heal() {
        Set<String> healed = Set.copyOf(cuts);
        cuts.clear();
        refused.clear();
        transports.values().forEach(transport -> transport.breakLinks(healed));
    }

    boolean isCut(String from, String to) {
        return cuts.contains(from + ">" + to);
    }

    /** What the nodes that start from now on find in {@link Environment#suspendedGroups}. */
    Map<String, List<?>> leftBehind = Map.of();

    Environment environment(String node) {
        return new TestEnvironment(node);
    }

    /** Threads are events; each executor can be held, as by a callback that does not return. */
    final class TestEnvironment implements Environment {
        private final String node;
        private final boolean keeps = keepsFiles;
        private final long heap = heapBytes;

        private final Map<String, List<?>> suspendedGroups = new HashMap<>(leftBehind);

        TestEnvironment(String node) {
            this.node = node;
        }

        @Override
        public Map<String, List<?>> suspendedGroups() {
            return suspendedGroups;
        }

        @Override
        public TaskExecutor executor(String group, String role) {
            return executor("consort-" + group + "-" + role);
        }

        private TaskExecutor executor(String name) {
            return new TaskExecutor() {
                @Override
                public boolean offer(Runnable task) {
                    afterUnheld(node + "/" + name, task);
                    return true;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public boolean mayBlock() {
            return streaming.contains(node);
        }

        @Override
        public TaskExecutor pool(String name, int threads) {
            return executor(name);
        }

        @Override
        public Registration after(long delayNanos, Runnable task) {
            boolean[] cancelled = {false};
            TestNetwork.this.after(delayNanos, () -> {
                if (!cancelled[0]) {
                    task.run();
                }
            });
            return () -> cancelled[0] = true;
        }

        @Override
        public void await(CompletableFuture<?> future, long limitNanos) {
            long until = nowNanos + limitNanos;
            while (!future.isDone() && !events.isEmpty() && events.peek().atNanos() <= until) {
                step();
            }
        }

        @Override
        public long heapBytes() {
            return heap;
        }

        @Override
        public long random() {
            return random.nextLong();
        }

        @Override
        public long wallClockMillis() {
            return 1_700_000_000_000L + nowNanos / MILLI;
        }

        @Override
        public List<String> addressesOf(String host, String port) throws IOException {
            return names.look(node, host).stream().map(ip -> ip + ":" + port).toList();
        }

        @Override
        public Disk disk(String group) {
            Path folder = dataDirectory().path().resolve("log-" + group);
            // A node that was killed has not closed its disk.
            Optional.ofNullable(disks.remove(folder)).ifPresent(JvmDisk::close);
            return disks.computeIfAbsent(folder, JvmDisk::new);
        }

        @Override
        public CrashReporter crashReporter() {
            return reporters.of(node);
        }

        @Override
        public boolean isVacant(String address) {
            return vacant.contains(address);
        }

        @Override
        public boolean keepsFiles() {
            return keeps;
        }

        @Override
        public DataDirectory dataDirectory() {
            return new DataDirectory(directory.resolve(node));
        }
    }

    private final Map<Path, JvmDisk> disks = new TreeMap<>();
    private final Set<String> held = new HashSet<>();
    /**
     * Nodes that restore a snapshot while it arrives. Their transfer executor has to be held: it would wait forever.
     */
    final Set<String> streaming = new HashSet<>();

    private final Map<String, java.util.ArrayDeque<Runnable>> waiting = new TreeMap<>();

    /** Somebody copies the files of a node to another one. */
    void copyDisk(String from, String to) throws IOException {
        Path source = directory.resolve(from).resolve("log-orders");
        Path target =
                java.nio.file.Files.createDirectories(directory.resolve(to).resolve("log-orders"));
        try (java.util.stream.Stream<Path> files = java.nio.file.Files.list(source)) {
            for (Path file : files.toList()) {
                java.nio.file.Files.copy(file, target.resolve(file.getFileName()));
            }
        }
    }

    /** Somebody else uses the directory of a node that does not run, until the returned disk is closed. */
    JvmDisk occupyDisk(String node) throws IOException {
        Path folder = directory.resolve(node).resolve("log-orders");
        java.util.Objects.requireNonNull(disks.get(folder)).close();
        JvmDisk other = new JvmDisk(folder);
        other.names();
        return other;
    }

    private void afterUnheld(String executor, Runnable task) {
        after(0, () -> {
            if (held.contains(executor)) {
                waiting.computeIfAbsent(executor, l -> new java.util.ArrayDeque<>())
                        .add(task);
            } else {
                task.run();
            }
        });
    }

    /** Tasks of an executor wait from now on. */
    void hold(String executor) {
        held.add(executor);
    }

    /** Tasks of an executor run again. */
    void release(String executor) {
        held.remove(executor);
        java.util.ArrayDeque<Runnable> tasks = waiting.remove(executor);
        if (tasks != null) {
            tasks.forEach(task -> after(0, task));
        }
    }
}
