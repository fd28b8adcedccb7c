package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceRegistration;

/** Tests the behaviour that {@code docs/guide/conditions.md} describes. */
@Tag("full")
class ConditionsTest extends ContainerFixture {

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> starts = new SynchronousQueue<>();

    @Test
    void singleton_stops_before_its_successor_starts_and_other_members_need_not_have_its_bundle() throws Exception {
        homes = TestHome.make(folder, "idle", "a", "b");
        Path jar = Jars.conditional(folder, "billing", "1.5", "consort/test/leader/billing");
        start(homes.get(0));
        EmbeddedContainer a = start(homes.get(1));
        EmbeddedContainer b = start(homes.get(2));
        b.awaitMembers(3);
        a.add(jar);
        expect("a start");
        b.add(jar);

        a.bundle("billing").stop();
        expect("a stop", "b start");

        a.bundle("billing").start();
        b.bundle("consort-objects").stop();
        expect("b stop", "a start");

        b.bundle("consort-objects").start();
        a.bundle("consort-node").stop();
        expect("a stop", "b start");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void singleton_runs_at_a_node_that_has_its_services_and_where_it_starts() throws Exception {
        homes = TestHome.make(folder, "a", "b");
        Path jar = Jars.conditional(
                folder,
                "billing",
                "1.5",
                "consort/test/leader/billing",
                "<reference name='source' interface='java.util.concurrent.Callable'/>");
        EmbeddedContainer a = start(homes.get(0));
        a.add(jar);
        EmbeddedContainer b = start(homes.get(1));
        b.awaitMembers(2);
        a.awaitOutput("consort:status", "billing: waits for java.util.concurrent.Callable");

        Consumer<String> failing = event -> {
            throw new IllegalStateException("out of paper");
        };
        ServiceRegistration<?> fault = b.register(List.of(Consumer.class), failing, Map.of("service.ranking", 2));
        Callable<String> source = () -> "";
        b.register(List.of(Callable.class), source, Map.of());
        b.add(jar);
        b.awaitOutput("consort:status", "billing: out of paper");
        ServiceRegistration<?> atA = a.register(List.of(Callable.class), source, Map.of());
        expect("a start");

        fault.unregister();
        atA.unregister();
        expect("a stop", "b start");
        Await.until("no problem", () -> b.problems().equals("[]"), b::log);
    }

    @Test
    void component_with_a_membership_condition_runs_only_while_its_node_is_an_active_member() throws Exception {
        homes = TestHome.make(folder, "first", "a");
        EmbeddedContainer a = start(homes.get(1));
        a.add(Jars.conditional(folder, "worker", "1.5", "consort/test/member"));
        a.awaitState("JOINING");
        assertEquals(List.of(), List.copyOf(events));

        start(homes.get(0));
        expect("a start");
        a.bundle("consort-tcp").stop();
        expect("a stop");
        a.bundle("consort-tcp").start();
        expect("a start");

        a.add(Jars.conditional(folder, "typo", "1.5", "consort/test/laeder/x"));
        a.awaitOutput("consort:status", "'consort/test/laeder/x' is invalid");
        a.add(Jars.conditional(folder, "old", "1.4", "consort/absent/member"));
        expect("a start");
        a.awaitOutput("consort:status", "runs on every node");
        Consumer<String> failing = event -> {
            throw new IllegalStateException("out of paper");
        };
        a.register(List.of(Consumer.class), failing, Map.of("service.ranking", 2));
        a.add(Jars.conditional(folder, "printer", "1.5", "consort/test/leader/printer"));
        a.awaitOutput("consort:status", "printer: out of paper");
    }

    @Test
    void singleton_that_hangs_in_its_activation_is_a_problem_until_that_returns() throws Exception {
        EmbeddedContainer a = embed(singleHome());
        CompletableFuture<Void> released = new CompletableFuture<>();
        Consumer<String> hanging = event -> released.join();
        a.register(List.of(Consumer.class), hanging, Map.of());
        try {
            Bundle billing = a.add(Jars.conditional(folder, "billing", "1.5", "consort/test/leader/billing"));
            a.awaitOutput("consort:status", "billing: its activation has not returned");

            billing.uninstall();
            a.awaitOutput("consort:status", "'consort/test/leader/billing' has to stop here");
        } finally {
            released.complete(null);
        }
        Await.until("no problem", () -> a.problems().equals("[]"), a::log);
    }

    private EmbeddedContainer start(TestHome home) throws Exception {
        EmbeddedContainer container = embed(home);
        Consumer<String> observer = event -> {
            // Simulate a component that is slow to stop. Its successor must not start in the meantime.
            String early =
                    event.equals("stop") ? assertDoesNotThrow(() -> starts.poll(500, TimeUnit.MILLISECONDS)) : null;
            events.add(home.name() + " " + event + (early == null ? "" : " after the start at " + early));
            if (event.equals("start")) {
                starts.offer(home.name());
            }
        };
        container.register(List.of(Consumer.class), observer, Map.of("service.ranking", 1));
        return container;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertEquals(event, events.poll(1, TimeUnit.MINUTES));
        }
    }
}
