package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.consort.services.machine.ServicesFactory;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients repeat each call of a counter service at random nodes, with the same call ID, while members crash, pause and
 * are partitioned. Each ID must be executed exactly once.
 */
class RepeatedCallsTest {

    private static final int CALLS = 150;

    /** The replicated service under test. */
    public interface Counter {
        long increment();
    }

    private static final class PlainCounter implements Counter, Replicated {
        private long count;

        @Override
        public long increment() {
            return ++count;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    /**
     * All nodes but the last have a replica. Every node calls the service with the lowest ID that has no result yet,
     * and sometimes repeats an ID that already has a result.
     */
    private static final class Clients implements Application {
        final Map<Integer, Set<Object>> results = new TreeMap<>();
        private final SeededRandom random;
        private final String algorithm;
        private int released;
        private boolean isHealed;

        Clients(long seed, String algorithm) {
            this.random = new SeededRandom(seed);
            this.algorithm = algorithm;
        }

        @Override
        public void started(Process process) {
            Services services = process.group().get(Services.class);
            if (!process.name().equals("e")) {
                services.replicate(Counter.class, "counter", new PlainCounter()).using(algorithm);
            }
            callLater(process, (ServiceInvoker) services);
        }

        private void callLater(Process process, ServiceInvoker services) {
            process.after(random.between(10, 60), () -> {
                released = Math.min(CALLS, released + (random.chance(0.3) ? 1 : 0));
                int open = IntStream.range(0, released)
                        .filter(id -> !results.containsKey(id))
                        .findFirst()
                        .orElse(0);
                int id = random.chance(0.3) ? random.below(open + 1) : open;
                services.invoke(new JsonCall("counter", "increment", List.of(), "id" + id))
                        .thenAccept(result -> results.computeIfAbsent(id, first -> new HashSet<>())
                                .add(result));
                if (!isQuiescent()) {
                    callLater(process, services);
                }
            });
        }

        @Override
        public void healed() {
            isHealed = true;
        }

        @Override
        public boolean isQuiescent() {
            return isHealed && results.size() == CALLS;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void service_call_repeated_with_the_same_call_id_is_executed_once_and_returns_the_same_result(String algorithm) {
        Seeds.fixedAndFresh("repeated calls", 2, 1).forEach(seed -> {
            ClusterSim.Plan plan = CollectivesTest.plan(seed, new ServicesFactory());
            Clients clients = new Clients(seed, algorithm);
            ClusterSim.runOnce(plan, CollectivesTest.schedule(seed), Trace.none(), clients)
                    .orThrow("RepeatedCallsTest, seed " + seed);
            assertEquals(
                    IntStream.rangeClosed(1, CALLS)
                            .mapToObj(BigDecimal::valueOf)
                            .toList(),
                    clients.results.values().stream()
                            .flatMap(Set::stream)
                            .sorted()
                            .toList(),
                    "seed " + seed);
        });
    }
}
