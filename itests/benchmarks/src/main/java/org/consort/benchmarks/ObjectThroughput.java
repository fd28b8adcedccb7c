package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.objects.Codec;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;
import org.consort.objects.DistributedSemaphore;
import org.consort.objects.IdGenerator;
import org.consort.objects.Topic;
import org.consort.objects.WorkQueue;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;

/**
 * Measures the operations per second of the distributed objects. Usage: {@code ObjectThroughput ring|quorum|durable
 * [lock|counter|id|queue|put|put-async|put-all|transaction|merge|permit|topic:CALLERS]...}. Three processes form a
 * group over TCP, and the calling threads are divided among them. {@code durable} is {@code quorum} with its log on
 * disk.
 *
 * <p>A caller of {@code put-async} keeps 1,024 puts in progress. An operation of {@code put-all} writes 2,000 entries,
 * and {@code transaction} writes the same entries with one transaction of the database.
 */
public final class ObjectThroughput {

    private static final int MEMBERS = 3;
    private static final int FIRST_PORT = 17_880;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("bench.warm.seconds", 40));
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SAMPLES = 5;
    private static final int ASYNC_PUTS = 1024;
    private static final int BULK_ENTRIES = 2000;

    private ObjectThroughput() {}

    /** Prints a line for each workload, with the ratio of its rate to that of the first workload. */
    public static void main(String[] arguments) throws Exception {
        ProcessCluster members = ProcessCluster.onLoopback();
        File errors = Files.createTempFile("consort-objects", ".log").toFile();
        RunFolders folders = RunFolders.configured(true);
        try {
            for (int i = 0; i < MEMBERS; i++) {
                List<String> words = List.of(
                        arguments[0],
                        String.valueOf(i),
                        folders.data().resolve("m" + i).toString());
                members.start(MemberProcesses.jvm(
                        Member.class, List.of("-Xms1g", "-Xmx1g", "-XX:+UseParallelGC"), words, errors));
                members.get(i).await("JOINED", LIMIT);
            }
            long first = 0;
            for (String workload : List.of(arguments).subList(1, arguments.length)) {
                long[] rates = measure(members.nodes(), workload);
                long median = rates[SAMPLES / 2];
                first = first == 0 ? median : first;
                System.out.printf(
                        Locale.ROOT,
                        "protocol=%s work=%s median_ops_s=%d ratio=%.2f samples=%s%n",
                        arguments[0],
                        workload,
                        median,
                        (double) median / first,
                        Arrays.toString(rates));
            }
        } finally {
            members.close();
            folders.remove();
            System.err.print(Files.readString(errors.toPath()));
            Files.delete(errors.toPath());
        }
    }

    private static long[] measure(List<NodeProcess> members, String workload) throws IOException, InterruptedException {
        members.forEach(member -> member.send(workload));
        Await.sleepUntil(System.nanoTime() + WARM_UP_NANOS);
        long[] rates = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long begin = System.nanoTime();
            long before = total(members, "COUNT");
            Await.sleepUntil(begin + SAMPLE_NANOS);
            rates[i] = (long) ((total(members, "COUNT") - before) * 1e9 / (System.nanoTime() - begin));
        }
        total(members, "STOP");
        Arrays.sort(rates);
        return rates;
    }

    private static long total(List<NodeProcess> members, String command) throws IOException, InterruptedException {
        members.forEach(member -> member.send(command));
        long total = 0;
        for (NodeProcess member : members) {
            total += Long.parseLong(member.await("DONE", LIMIT));
        }
        return total;
    }

    /** One member process of the benchmark, with the threads that generate its load. */
    public static final class Member {

        private final LongAdder done = new LongAdder();
        private final List<Thread> callers = new ArrayList<>();
        private volatile boolean isRunning;

        private Member() {}

        /**
         * Runs the member. The arguments are the protocol, the member's number, and the directory for a durable log.
         */
        public static void main(String[] arguments) throws Exception {
            int number = Integer.parseInt(arguments[1]);
            NodeSettings node =
                    NodeSettings.named("m" + number).with("tcp", "port", String.valueOf(FIRST_PORT + number));
            GroupSettings settings = GroupSettings.named("objects").seeds("127.0.0.1:" + FIRST_PORT);
            Group group = arguments[0].equals("durable")
                    ? Node.start(node.data(Path.of(arguments[2])))
                            .join(settings.protocol("quorum").with("quorum.storage", "durable"))
                    : Node.start(node).join(settings.protocol(arguments[0]));
            group.joined().join();
            System.out.println("JOINED");
            Member member = new Member();
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                if (command.contains(":")) {
                    member.start(group, command.split(":", -1), number);
                    continue;
                } else if (command.equals("STOP")) {
                    member.stop();
                }
                System.out.println("DONE " + member.done.sum());
            }
            System.exit(0);
        }

        private void start(Group group, String[] workload, int number) {
            isRunning = true;
            IntFunction<Callable<?>> operations = operations(group, workload[0]);
            for (int i = number; i < Integer.parseInt(workload[1]); i += MEMBERS) {
                Callable<?> operation = operations.apply(i);
                Thread caller = new Thread(() -> repeat(operation));
                caller.start();
                callers.add(caller);
            }
        }

        private void repeat(Callable<?> operation) {
            try {
                while (isRunning) {
                    operation.call();
                    done.increment();
                }
            } catch (Exception e) {
                System.out.println("FAILED: " + e);
            }
        }

        private void stop() throws InterruptedException {
            isRunning = false;
            for (Thread caller : callers) {
                caller.join();
            }
            callers.clear();
        }

        /**
         * Returns a function that maps a caller's number to its operation. All callers use the same object, except that
         * each caller has its own lock and puts its own key.
         */
        private static IntFunction<Callable<?>> operations(Group group, String kind) {
            DistributedCounter counter = DistributedCounter.of(group, "counter");
            IdGenerator ids = IdGenerator.of(group, "ids");
            WorkQueue<Integer> queue = WorkQueue.of(group, "queue", Integer.class);
            DistributedMap<Integer, Long> map = DistributedMap.of(group, "map", Integer.class, Long.class);
            DistributedSemaphore semaphore = DistributedSemaphore.of(group, "semaphore", 4);
            Topic<Integer> topic = Topic.of(group, "topic", Integer.class);
            return caller -> switch (kind) {
                case "counter" -> counter::incrementAndGet;
                case "id" -> ids::next;
                case "lock" -> lockAndUnlock(DistributedLock.of(group, "lock-" + caller));
                case "put" -> () -> map.put(caller, 1L);
                case "put-async" -> putAsync(map, caller);
                case "put-all" -> putAll(map);
                case "transaction" -> transaction(group, map);
                case "merge" -> () -> map.merge(-1, 1L, Long::sum);
                case "topic" -> Executors.callable(() -> topic.publish(caller));
                case "permit" ->
                    () -> {
                        semaphore.acquire().close();
                        return semaphore;
                    };
                case "queue" ->
                    () -> {
                        queue.add(caller);
                        return queue.take().ack();
                    };
                default -> throw new IllegalArgumentException("unknown workload " + kind);
            };
        }

        /**
         * Returns an operation that starts an asynchronous put. When the limit of puts in progress is reached, it first
         * waits for the oldest put, whose key it then reuses.
         */
        private static Callable<?> putAsync(DistributedMap<Integer, Long> map, int caller) {
            Deque<CompletableFuture<?>> inProgress = new ArrayDeque<>();
            AtomicLong count = new AtomicLong();
            return () -> {
                if (inProgress.size() == ASYNC_PUTS) {
                    inProgress.remove().join();
                }
                int key = caller * ASYNC_PUTS + (int) (count.getAndIncrement() % ASYNC_PUTS);
                return inProgress.add(map.putAsync(key, 1L));
            };
        }

        private static Map<Integer, Long> bulkEntries() {
            return IntStream.range(0, BULK_ENTRIES).boxed().collect(Collectors.toMap(key -> key, key -> 1L));
        }

        private static Callable<?> putAll(DistributedMap<Integer, Long> map) {
            Map<Integer, Long> entries = bulkEntries();
            return Executors.callable(() -> map.putAll(entries));
        }

        /**
         * Returns an operation that writes the same rows as {@link #putAll} to the map's table in one transaction. The
         * rows are encoded only once.
         */
        private static Callable<?> transaction(Group group, DistributedMap<Integer, Long> map) {
            map.putAll(bulkEntries());
            Database database = group.get(Database.class);
            Transaction.Builder steps = Transaction.builder();
            byte[] value = Codec.of(Long.class).encode(1L);
            bulkEntries()
                    .keySet()
                    .forEach(key ->
                            steps.put("map.map", Key.of(Codec.of(Integer.class).encode(key)), value));
            Transaction transaction = steps.build();
            return () -> database.submit(transaction).join();
        }

        private static Callable<?> lockAndUnlock(Lock lock) {
            return () -> {
                lock.lock();
                lock.unlock();
                return lock;
            };
        }
    }
}
