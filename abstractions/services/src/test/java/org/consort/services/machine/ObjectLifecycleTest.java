package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInfo.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the life cycle of service objects: late registration, withdrawal and re-registration, joining members, and
 * updates of the services bundle.
 */
class ObjectLifecycleTest {

    private static Registration replicate(Cluster cluster, int at, NotesService object, String algorithm) {
        Registration registration =
                cluster.at(at).replicate(NotesService.class, "ledger", object).using(algorithm);
        cluster.settle();
        return registration;
    }

    private static int add(Cluster cluster, int at, String text) {
        return cluster.settled(
                cluster.at(at).proxy(NotesService.class, "ledger").addLater(text));
    }

    private static void add(Cluster cluster, int at, int count) {
        for (int i = 0; i < count; i++) {
            add(cluster, at, "more" + i);
        }
    }

    private static List<Role> roles(Cluster cluster) {
        return cluster.at(0).list().get("ledger").replicas().stream()
                .map(ServiceInfo.Replica::role)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void calls_wait_for_an_object_that_was_just_registered(String algorithm) {
        Cluster cluster = new Cluster(2);
        NotesService proxy = cluster.at(0).proxy(NotesService.class, "ledger");
        cluster.at(1)
                .replicate(NotesService.class, "other", new PlainNotesService())
                .using(algorithm);
        for (int round = 0; round < 2; round++) {
            PlainNotesService notes = new PlainNotesService();
            Registration registration =
                    cluster.at(0).replicate(NotesService.class, "ledger", notes).using(algorithm);
            CompletableFuture<Integer> first = proxy.addLater("a");
            // Other entries are ordered before the object has saved its initial state.
            while (cluster.orderNext()) {
                cluster.nodes.get(1).settle();
            }
            CompletableFuture<Integer> second = proxy.addLater("b");
            assertEquals(2 * round + 1, cluster.settled(first));
            assertEquals(2 * round + 2, second.join());
            registration.close();
        }
    }

    @Test
    void calls_fail_instead_of_waiting_for_an_object_that_will_never_serve() {
        Cluster cluster = new Cluster(1);
        NotesService proxy = cluster.at(0).proxy(NotesService.class, "ledger");
        Registration registration = cluster.at(0)
                .replicate(NotesService.class, "ledger", new PlainNotesService())
                .active();
        CompletableFuture<Integer> closed = proxy.addLater("a");
        registration.close();
        cluster.settle();
        assertInstanceOf(
                NotExecutedException.class,
                assertThrows(CompletionException.class, closed::join).getCause());

        cluster.at(0)
                .replicate(NotesService.class, "ledger", new PlainNotesService())
                .active();
        CompletableFuture<Integer> stopped = proxy.addLater("a");
        cluster.nodes.get(0).end();
        cluster.nodes.get(0).machine.stop();
        cluster.nodes.get(0).settle();
        assertInstanceOf(
                NotExecutedException.class,
                assertThrows(CompletionException.class, stopped::join).getCause());
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void object_registered_late_receives_the_state_through_the_log(String algorithm) {
        Cluster cluster = new Cluster(3);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        replicate(cluster, 0, first, algorithm);
        add(cluster, 2, 100);
        PlainNotesService.Growing late = new PlainNotesService.Growing();
        late.texts.add("its own, that nobody knows of");
        cluster.at(1).replicate(NotesService.class, "ledger", late).using(algorithm);
        CompletableFuture<Integer> meanwhile =
                cluster.at(2).proxy(NotesService.class, "ledger").addLater("meanwhile");
        cluster.settle();
        assertEquals(101, meanwhile.join());
        assertEquals(first.texts, late.texts);
        assertEquals(List.of(Role.READY, Role.READY), roles(cluster));
        assertTrue(cluster.at(1).ready("ledger").isDone());
    }

    @Test
    void large_state_is_transferred_in_chunks_while_calls_continue() {
        Cluster cluster = new Cluster(2);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        replicate(cluster, 0, first, "active");
        for (int i = 0; i < 100; i++) {
            add(cluster, 0, "x".repeat(10_000) + i);
        }
        PlainNotesService.Growing late = new PlainNotesService.Growing();
        cluster.at(1).replicate(NotesService.class, "ledger", late).active();
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            calls.add(cluster.at(0).proxy(NotesService.class, "ledger").addLater("meanwhile" + i));
            cluster.orderNext();
            cluster.nodes.forEach(org.consort.testkit.abstraction.RecordingContext::settle);
        }
        cluster.settle();
        assertEquals(130, first.texts.size());
        assertEquals(first.texts, late.texts);
    }

    @Test
    void a_member_fetches_the_large_states_of_several_services_at_once() {
        Cluster cluster = new Cluster(2);
        for (int at = 0; at < 2; at++) {
            for (String name : List.of("one", "two", "three")) {
                PlainNotesService notes = new PlainNotesService();
                IntStream.range(0, 20).forEach(i -> notes.add("x".repeat(20_000)));
                cluster.at(at).replicate(NotesService.class, name, notes).active();
            }
            cluster.settle();
        }
        cluster.at(1)
                .list()
                .values()
                .forEach(service -> assertEquals(
                        2,
                        service.replicas().stream()
                                .filter(replica -> replica.role() == Role.READY)
                                .count()));
    }

    @Test
    void busy_listener_skips_intermediate_changes_but_receives_the_last_change() {
        Cluster cluster = new Cluster(1);
        List<Integer> heard = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            cluster.at(0)
                    .replicate(NotesService.class, "ledger" + i, new PlainNotesService())
                    .active();
        }
        cluster.at(0).watch(list -> heard.add(list.size()));
        cluster.nodes.get(0).settle();
        while (cluster.orderNext()) {
            // Callbacks do not run, which simulates a busy callback thread.
            cluster.nodes.get(0).settleWithoutCallbacks();
        }
        cluster.settle();
        assertEquals(100, heard.get(heard.size() - 1));
        assertTrue(heard.size() < 10, "heard " + heard.size() + " times");
    }

    @Test
    void exception_in_one_listener_does_not_affect_other_listeners() {
        Cluster cluster = new Cluster(1);
        List<Integer> heard = new ArrayList<>();
        cluster.at(0).watch(list -> {
            throw new IllegalStateException("of the test");
        });
        cluster.at(0).watch(list -> heard.add(list.size()));
        cluster.at(0)
                .replicate(NotesService.class, "ledger", new PlainNotesService())
                .active();
        for (int failures = 0; !heard.contains(1); failures++) {
            assertTrue(failures < 10, "heard " + heard);
            try {
                cluster.settle();
            } catch (IllegalStateException e) {
                // The first listener's exception is expected. In production, the host reports it.
            }
        }
    }

    @Test
    void a_service_without_objects_can_be_removed_with_its_state() {
        Cluster cluster = new Cluster(2);
        Registration first = replicate(cluster, 0, new PlainNotesService.Growing(), "active");
        Registration second = replicate(cluster, 1, new PlainNotesService.Growing(), "active");
        add(cluster, 0, "before");
        CompletableFuture<Void> early = cluster.at(0).remove("ledger");
        cluster.settle();
        String why = assertThrows(CompletionException.class, early::join).getMessage();
        assertTrue(why.contains("close their registrations first"), why);
        first.close();
        second.close();
        cluster.settle();
        CompletableFuture<Void> removed = cluster.at(1).remove("ledger");
        cluster.settle();
        removed.join();
        assertEquals(Map.of(), cluster.at(0).list());

        PlainNotesService.Growing anew = new PlainNotesService.Growing();
        replicate(cluster, 1, anew, "active");
        add(cluster, 0, "after");
        assertEquals(List.of("after"), anew.texts);
    }

    @Test
    void listener_at_a_joiner_is_notified_of_services_only_once_they_can_be_called() {
        Cluster cluster = new Cluster(1);
        replicate(cluster, 0, new PlainNotesService(), "active");
        List<Set<String>> heard = new ArrayList<>();
        Cluster.Node joiner = cluster.prepare(0);
        joiner.services().watch(list -> heard.add(list.keySet()));
        joiner.machine.viewChanged(cluster.view());
        joiner.settle();
        assertEquals(List.of(), heard);
        cluster.join(joiner);
        cluster.settle();
        assertEquals(Set.of("ledger"), heard.get(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void state_transfer_to_a_new_object_survives_the_crash_of_the_providing_replica(String algorithm) {
        Cluster cluster = new Cluster(3);
        replicate(cluster, 0, new PlainNotesService.Growing(), algorithm);
        PlainNotesService.Growing second = new PlainNotesService.Growing();
        replicate(cluster, 1, second, algorithm);
        add(cluster, 2, 50);
        PlainNotesService.Growing late = new PlainNotesService.Growing();
        cluster.at(2).replicate(NotesService.class, "ledger", late).using(algorithm);
        cluster.nodes.get(2).settle();
        cluster.orderNext();
        cluster.crash(0);
        cluster.settle();
        cluster.tick(5);
        add(cluster, 1, "last");
        assertEquals(51, second.texts.size());
        assertEquals(second.texts, late.texts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void object_registered_again_at_a_member_has_the_effects_of_the_calls_made_meanwhile(String algorithm) {
        Cluster cluster = new Cluster(2);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        PlainNotesService.Growing second = new PlainNotesService.Growing();
        Registration registration = replicate(cluster, 0, first, algorithm);
        replicate(cluster, 1, second, algorithm);
        add(cluster, 0, "before");
        registration.close();
        cluster.settle();
        assertEquals(List.of(Role.READY), roles(cluster));
        assertEquals(2, add(cluster, 0, "meanwhile"));
        PlainNotesService.Growing again = new PlainNotesService.Growing();
        replicate(cluster, 0, again, algorithm);
        add(cluster, 1, "after");
        assertEquals(List.of("before", "meanwhile", "after"), again.texts);
        assertEquals(List.of("before"), first.texts);
        assertEquals(again.texts, second.texts);
    }

    @Test
    void object_replaced_just_as_its_registration_completes_gets_no_calls() {
        Cluster cluster = new Cluster(1);
        PlainNotesService first = new PlainNotesService();
        Registration registration =
                cluster.at(0).replicate(NotesService.class, "ledger", first).active();
        Cluster.Node node = cluster.nodes.get(0);
        node.settle();
        cluster.orderNext();
        // The outcome of the registration takes effect only after the object has been unregistered.
        node.callbacks().forEach(Runnable::run);
        node.callbacks().clear();
        registration.close();
        PlainNotesService second = new PlainNotesService();
        replicate(cluster, 0, second, "active");
        assertEquals(1, add(cluster, 0, "a"));
        assertEquals(List.of("a"), second.texts);
        assertEquals(List.of(), first.texts);
    }

    @Test
    void all_members_see_the_properties_of_registered_service_objects() {
        Cluster cluster = new Cluster(2);
        Map<String, Object> properties = Map.of(
                "region",
                "eu",
                "rank",
                5,
                "flags",
                new boolean[] {true},
                "sizes",
                new Long[] {7L},
                "tags",
                List.of("a"));
        Map<String, Object> more = new HashMap<>(properties);
        more.put("no type of properties", Thread.currentThread());
        cluster.at(0)
                .replicate(NotesService.class, "ledger", new PlainNotesService())
                .properties(more)
                .active();
        cluster.settle();
        cluster.join();
        for (int i = 0; i < 3; i++) {
            Map<String, Object> seen =
                    cluster.at(i).list().get("ledger").replicas().get(0).properties();
            assertEquals(properties.keySet(), seen.keySet());
            properties.forEach((name, value) -> assertTrue(Objects.deepEquals(value, seen.get(name)), name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void properties_of_a_serving_object_can_be_updated_without_reloading_its_state(String algorithm) {
        Cluster cluster = new Cluster(2);
        PlainNotesService notes = new PlainNotesService();
        Registration first = replicate(cluster, 0, notes, algorithm);
        replicate(cluster, 1, new PlainNotesService(), algorithm);
        List<ServiceInfo.Replica> before = cluster.at(1).list().get("ledger").replicas();
        int loads = notes.loads;
        CompletableFuture<Integer> meanwhile =
                cluster.at(1).proxy(NotesService.class, "ledger").addLater("a");
        Registration second = cluster.at(0)
                .replicate(NotesService.class, "ledger", notes)
                .properties(Map.of("region", "eu"))
                .using(algorithm);
        first.close();
        assertEquals(1, cluster.settled(meanwhile));
        List<ServiceInfo.Replica> after = cluster.at(1).list().get("ledger").replicas();
        assertEquals(before.get(0).member(), after.get(0).member(), "it is still the longest-serving one");
        assertEquals(Map.of("region", "eu"), after.get(0).properties());
        assertEquals(loads, notes.loads);
        second.close();
        cluster.settle();
        assertEquals(List.of(Role.READY), roles(cluster));
    }

    @Test
    void service_state_is_kept_after_all_objects_are_unregistered() {
        Cluster cluster = new Cluster(2);
        Registration one = replicate(cluster, 0, new PlainNotesService(), "active");
        Registration two = replicate(cluster, 1, new PlainNotesService(), "active");
        add(cluster, 0, "kept");
        one.close();
        two.close();
        cluster.settle();
        PlainNotesService next = new PlainNotesService();
        replicate(cluster, 1, next, "active");
        assertEquals(2, add(cluster, 0, "more"));
        assertEquals(List.of("kept", "more"), next.texts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void joiner_receives_the_state_and_the_calls_that_were_ordered_but_not_yet_executed(String algorithm) {
        Cluster cluster = new Cluster(2);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        replicate(cluster, 0, first, algorithm);
        add(cluster, 0, 20);
        for (int i = 0; i < 10; i++) {
            cluster.at(1).proxy(NotesService.class, "ledger").addLater("queued" + i);
        }
        while (cluster.orderNext()) {
            assertEquals(20, first.texts.size());
        }
        cluster.join();
        PlainNotesService.Growing joiner = new PlainNotesService.Growing();
        replicate(cluster, 2, joiner, algorithm);
        cluster.settle();
        assertEquals(30, first.texts.size());
        assertEquals(first.texts, joiner.texts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void service_still_answers_calls_after_the_bundle_of_the_services_model_is_replaced(String algorithm) {
        Cluster cluster = new Cluster(2);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        PlainNotesService.Growing second = new PlainNotesService.Growing();
        replicate(cluster, 0, first, algorithm);
        replicate(cluster, 1, second, algorithm);
        add(cluster, 1, 10);
        cluster.replace(
                0,
                next -> next.services()
                        .replicate(NotesService.class, "ledger", first)
                        .using(algorithm));
        cluster.settle();
        cluster.tick(2);
        assertEquals(11, add(cluster, 0, "after"));
        assertEquals(12, add(cluster, 1, "after"));
        assertEquals(12, first.texts.size());
        assertEquals(first.texts, second.texts);
        assertEquals(List.of(Role.READY, Role.READY), roles(cluster));
    }

    @Test
    void object_that_falls_too_far_behind_is_retired_and_then_reloads_the_state() {
        Cluster cluster = new Cluster(2);
        PlainNotesService.Growing fast = new PlainNotesService.Growing();
        PlainNotesService.Growing slow = new PlainNotesService.Growing();
        replicate(cluster, 0, fast, "active");
        replicate(cluster, 1, slow, "active");
        for (int i = 0; i < 14_000; i++) {
            cluster.at(0).proxy(NotesService.class, "ledger").addLater("t" + i);
            cluster.nodes.get(0).settle();
            // The other member's worker threads do not run.
            while (cluster.orderNext()) {
                cluster.nodes.get(0).settle();
            }
        }
        assertEquals(List.of(Role.READY), roles(cluster));
        cluster.settle();
        cluster.tick(3);
        add(cluster, 1, "last");
        assertEquals(14_001, fast.texts.size());
        assertEquals(fast.texts, slow.texts);
        assertTrue(slow.executed < 14_001, slow.executed + " executed there");
        assertEquals(List.of(Role.READY, Role.READY), roles(cluster));
    }

    @Test
    void object_that_fails_to_load_the_state_is_reported_and_does_not_affect_other_replicas() {
        Cluster cluster = new Cluster(2);
        replicate(cluster, 0, new PlainNotesService(), "active");
        add(cluster, 0, "a");
        replicate(
                cluster,
                1,
                new PlainNotesService() {
                    @Override
                    public void load(InputStream in) throws IOException {
                        throw new IOException("no space");
                    }
                },
                "active");
        cluster.tick(3);
        assertTrue(cluster.at(1).list().get("ledger").detail().contains("no space"));
        assertEquals(2, add(cluster, 1, "b"));
        assertEquals(List.of(Role.READY), roles(cluster));
    }

    @Test
    void object_registered_with_a_different_algorithm_is_rejected() {
        Cluster cluster = new Cluster(2);
        replicate(cluster, 0, new PlainNotesService(), "active");
        replicate(cluster, 1, new PlainNotesService(), "hot-standby");
        CompletableFuture<ServiceInfo> live = cluster.at(1).ready("ledger");
        assertTrue(assertThrows(CompletionException.class, live::join)
                .getMessage()
                .contains("algorithm 'active' in this group, not 'hot-standby'"));
        assertEquals(1, add(cluster, 1, "a"));
    }

    @Test
    void invalid_registrations_are_rejected_immediately() {
        Cluster cluster = new Cluster(1);
        NotesService bare = (NotesService) java.lang.reflect.Proxy.newProxyInstance(
                NotesService.class.getClassLoader(),
                new Class<?>[] {NotesService.class},
                (self, method, arguments) -> null);
        IllegalArgumentException stateful = assertThrows(
                IllegalArgumentException.class,
                () -> cluster.at(0)
                        .replicate(NotesService.class, "ledger", bare)
                        .active());
        assertTrue(stateful.getMessage().contains("declare the service stateless"), stateful.getMessage());
        assertThrows(
                IllegalArgumentException.class,
                () -> cluster.at(0)
                        .replicate(NotesService.class, "a b", new PlainNotesService())
                        .active());
        assertThrows(
                IllegalArgumentException.class,
                () -> cluster.at(0)
                        .replicate(NotesService.class, "ledger", new PlainNotesService())
                        .using("none"));
        assertThrows(
                IllegalArgumentException.class,
                () -> cluster.at(0)
                        .replicate(Unfit.class, "unfit", value -> {})
                        .stateless()
                        .active());
        replicate(cluster, 0, new PlainNotesService(), "active");
        assertThrows(IllegalStateException.class, () -> replicate(cluster, 0, new PlainNotesService(), "active"));
    }

    /** An invalid service interface: its parameter type cannot be encoded. */
    interface Unfit {
        void take(Object value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void stateless_object_serves_without_saving_or_loading_state(String algorithm) {
        Cluster cluster = new Cluster(2);
        List<Integer> executed = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            int at = i;
            cluster.at(i)
                    .replicate(Greeter.class, "greeter", name -> {
                        executed.add(at);
                        return CompletableFuture.completedFuture("hello " + name);
                    })
                    .stateless()
                    .using(algorithm);
            cluster.settle();
        }
        assertEquals(
                "hello you",
                cluster.settled(cluster.at(1).proxy(Greeter.class, "greeter").greet("you")));
        assertEquals(algorithm.equals("active") ? 2 : 1, executed.size());
        cluster.crash(0);
        assertEquals(
                "hello me",
                cluster.settled(cluster.at(0).proxy(Greeter.class, "greeter").greet("me")));
        assertFalse(cluster.nodes.get(0).machine.isAwaited());
    }

    /** A stateless service. */
    interface Greeter {
        CompletableFuture<String> greet(String name);
    }
}
