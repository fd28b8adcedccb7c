package org.consort.benchmarks;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.internal.Daemons;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;

/**
 * Measures how long parallel calls of a slow endpoint take, and how long a call of another service takes meanwhile.
 * Usage: {@code EndpointCalls CALLS MILLIS}. Two nodes run in this JVM, and talk over TCP.
 */
public final class EndpointCalls {

    private static final int FIRST_PORT = 17_892;
    private static final int ENDPOINT_THREADS = 64;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 9;
    private static final String SLOW = ServiceSpec.ENDPOINT_PREFIX + "slow";
    private static final String OTHER = "other";

    /** The interface of both services. */
    public interface Sleeper {
        /** Returns after the given time. */
        void sleep(int millis);
    }

    private EndpointCalls() {}

    /** Runs the benchmark, and prints one line with the medians. */
    public static void main(String[] arguments) {
        int calls = Integer.parseInt(arguments[0]);
        int millis = Integer.parseInt(arguments[1]);
        try (Node server = start(0);
                Node client = start(1)) {
            provide(join(server).get(Services.class));
            Services services = join(client).get(Services.class);
            Sleeper slow = services.proxy(Sleeper.class, SLOW);
            Sleeper other = services.proxy(Sleeper.class, OTHER);
            Executor callers = threads(calls);
            double[][] times = new double[3][ROUNDS];
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                int at = Math.max(0, round);
                times[2][at] = millisOf(() -> other.sleep(0));
                times[0][at] = millisOf(() -> {
                    List<CompletableFuture<Void>> all = Stream.generate(
                                    () -> CompletableFuture.runAsync(() -> slow.sleep(millis), callers))
                            .limit(calls)
                            .toList();
                    pause(millis / 2);
                    times[1][at] = millisOf(() -> other.sleep(0));
                    all.forEach(CompletableFuture::join);
                });
            }
            Stream.of(times).forEach(Arrays::sort);
            System.out.printf(
                    Locale.ROOT,
                    "calls=%d call_ms=%d all_ms=%.0f other_meanwhile_ms=%.1f other_idle_ms=%.1f%n",
                    calls,
                    millis,
                    times[0][ROUNDS / 2],
                    times[1][ROUNDS / 2],
                    times[2][ROUNDS / 2]);
        }
    }

    /** Describes an endpoint as the OSGi provider does. Its name must begin with the prefix of endpoints. */
    public static <T> ServiceSpec<T> endpoint(Class<T> type, String name, T object, Executor executor) {
        return new ServiceSpec<>(
                type,
                name,
                object,
                Optional.empty(),
                ServiceSpec.HOT_STANDBY,
                true,
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.of(executor));
    }

    /** Registers the endpoint, and an ordinary service. */
    private static void provide(Services services) {
        Sleeper object = EndpointCalls::pause;
        services.register(endpoint(Sleeper.class, SLOW, object, threads(ENDPOINT_THREADS)));
        services.replicate(Sleeper.class, OTHER, object).stateless().active();
        Stream.of(SLOW, OTHER).forEach(name -> services.ready(name).join());
    }

    private static void pause(int millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (long leftNanos; (leftNanos = endNanos - System.nanoTime()) > 0; ) {
            LockSupport.parkNanos(leftNanos);
        }
    }

    private static double millisOf(Runnable task) {
        long beginNanos = System.nanoTime();
        task.run();
        return (System.nanoTime() - beginNanos) / 1e6;
    }

    private static Executor threads(int count) {
        return Executors.newFixedThreadPool(count, task -> Daemons.create(task, "calls"));
    }

    private static Node start(int number) {
        return Node.start(NodeSettings.named("m" + number).with("tcp", "port", String.valueOf(FIRST_PORT + number)));
    }

    private static Group join(Node node) {
        Group group = node.join(GroupSettings.named("endpoints").seeds("127.0.0.1:" + FIRST_PORT));
        group.joined().join();
        return group;
    }
}
