package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.collectives.Collectives;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.control.Control;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.junit.ConsortExtension;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Session;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedMap;
import org.consort.processes.Await;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests Ratis with complete nodes in one JVM, through the public API. */
@Execution(ExecutionMode.CONCURRENT)
class RatisGroupTest {

    private static final ProtocolStack RATIS = ProtocolStack.of("ratis").with("log.bytes", "262144");

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    public interface Greeter {
        String greet(String name);
    }

    @Tag("full")
    @Test
    void counter_keeps_its_value_through_a_leader_kill_a_late_join_a_leave_and_a_switch_from_ratis() {
        consort.group("a").admin().changeStack(RATIS).join();
        DistributedCounter counter = DistributedCounter.of(consort.group("b"), "count");
        for (int i = 1; i <= 50; i++) {
            assertEquals(i, counter.incrementAndGet());
        }
        List<String> names = new ArrayList<>(List.of("a", "b", "c"));
        String leader = leader(consort.group("b"));
        names.remove(leader);
        consort.kill(leader);
        consort.awaitView(names.toArray(String[]::new));

        Group joiner = consort.start("d");
        joiner.joined().join();
        assertEquals(51, DistributedCounter.of(joiner, "count").incrementAndGet());
        names.forEach(consort::stop);
        consort.awaitView("d");
        joiner.admin().changeStack(ProtocolStack.of("ring")).join();

        assertEquals(52, DistributedCounter.of(joiner, "count").incrementAndGet());
    }

    @Test
    void operations_of_every_model_return_correct_results_after_a_switch_to_ratis() {
        Group a = consort.group("a");
        Group b = consort.group("b");
        a.admin().changeStack(RATIS).join();

        DistributedMap.of(a, "map", String.class, String.class).put("key", "x".repeat(600_000));
        b.readPoint().join();
        assertEquals(
                600_000,
                DistributedMap.of(b, "map", String.class, String.class)
                        .get("key")
                        .length());

        a.get(Memory.class).create("region", 8).join();
        Session.on(a.get(Memory.class))
                .region("region")
                .setVolatile(NumberType.INT, 0, 7)
                .join();
        b.readPoint().join();
        assertEquals(7, Session.on(b.get(Memory.class)).region("region").getInt(0));

        assertTrue(a.get(Control.class).compareHeads().join().committed());

        var agreement = a.get(Equilibrium.class).agreement("read", new MaxMap());
        agreement.open().join();
        var atB = b.get(Equilibrium.class).agreement("read", new MaxMap());
        agreement.propose(Map.of("a", 3L));
        Await.until(
                "the agreement",
                () -> Outcome.of(atB.freeze()).join() instanceof Outcome.Done<Map<String, Long>> done
                        && done.value().equals(Map.of("a", 3L)));

        var sums = consort.groups().stream()
                .map(group -> group.get(Collectives.class)
                        .join("world", 3, FailureMode.SHRINK)
                        .thenCompose(world -> world.allReduce(new long[] {2}, Reduction.SUM)))
                .toList();
        sums.forEach(sum -> assertEquals(6, sum.join()[0]));

        a.get(Services.class)
                .replicate(Greeter.class, "greeter", new Greetings())
                .hotStandby();
        a.get(Services.class).ready("greeter").join();
        assertEquals(
                "hello, b",
                b.get(Services.class).proxy(Greeter.class, "greeter").greet("b"));
    }

    private static final class Greetings implements Greeter, Replicated {
        @Override
        public String greet(String name) {
            return "hello, " + name;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    private static String leader(Group group) {
        Await.until(
                "a leader", () -> group.statistics().text("ratis.leader", "").contains("#"));
        return group.statistics().text("ratis.leader").replaceFirst("#.*", "");
    }
}
