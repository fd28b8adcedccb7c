package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.function.IntFunction;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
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
 * Operations per second of the distributed objects: {@code ObjectThroughput PROTOCOL
 * [lock|counter|id|queue|put|merge|permit|topic:CALLERS]...}. Three processes form a group over TCP, and share the
 * calling threads.
 */
public final class ObjectThroughput {

    private static final int MEMBERS = 3;
    private static final int FIRST_PORT = 17_880;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("bench.warm.seconds", 40));
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SAMPLES = 5;

    private ObjectThroughput() {}

    /** Prints a line for each workload. */
    public static void main(String[] arguments) throws Exception {
        ProcessCluster members = ProcessCluster.onLoopback();
        File errors = Files.createTempFile("consort-objects", ".log").toFile();
        try {
            for (int i = 0; i < MEMBERS; i++) {
                List<String> words = List.of(arguments[0], String.valueOf(i));
                members.start(MemberProcesses.jvm(
                        Member.class, List.of("-Xms1g", "-Xmx1g", "-XX:+UseParallelGC"), words, errors));
                members.get(i).await("JOINED", LIMIT);
            }
            for (String workload : List.of(arguments).subList(1, arguments.length)) {
                long[] rates = measure(members.nodes(), workload);
                System.out.println("protocol=" + arguments[0] + " work=" + workload + " median_ops_s="
                        + rates[SAMPLES / 2] + " samples=" + Arrays.toString(rates));
            }
        } finally {
            members.close();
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

    /** One member and its callers. */
    public static final class Member {

        private final LongAdder done = new LongAdder();
        private final List<Thread> callers = new ArrayList<>();
        private volatile boolean isRunning;

        private Member() {}

        /** Takes the protocol and the member's number. */
        public static void main(String[] arguments) throws Exception {
            int number = Integer.parseInt(arguments[1]);
            NodeSettings node =
                    NodeSettings.named("m" + number).with("tcp", "port", String.valueOf(FIRST_PORT + number));
            Group group = Node.start(node)
                    .join(GroupSettings.named("objects").protocol(arguments[0]).seeds("127.0.0.1:" + FIRST_PORT));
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
         * The operation of each caller. All callers use the same object, but each has its own lock, and its own key to
         * put.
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

        private static Callable<?> lockAndUnlock(Lock lock) {
            return () -> {
                lock.lock();
                lock.unlock();
                return lock;
            };
        }
    }
}
