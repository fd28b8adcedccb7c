package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.Registration;
import org.consort.service.Replicated;
import org.consort.service.ServiceBuilder;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no call is lost, skipped or repeated when members recover or are updated, when replicas disappear, or when
 * the service interface changes.
 */
class StateContinuityTest {

    private final Cluster cluster = new Cluster(2);
    private final PlainNotesService notes = new PlainNotesService();

    private <T> Registration replicate(int at, Class<T> type, T object) {
        ServiceBuilder<T> builder = cluster.at(at).replicate(type, "s", object);
        Registration registration = (object instanceof Proxy ? builder.release("same rules") : builder).active();
        cluster.settle();
        return registration;
    }

    private NotesService proxy() {
        return cluster.at(0).proxy(NotesService.class, "s");
    }

    private int add(String text) {
        return cluster.settled(proxy().addLater(text));
    }

    private void assertFails(String message, CompletableFuture<?> future) {
        String failure = assertThrows(CompletionException.class, () -> cluster.settled(future))
                .toString();
        assertTrue(failure.contains(message), failure);
    }

    @Test
    void object_executes_each_call_only_once_even_if_the_group_recovers_from_its_log() {
        replicate(0, NotesService.class, notes);
        JsonCall first = new JsonCall("s", "add", List.of("a"), "id");
        Object result = cluster.settled(((ServiceInvoker) cluster.at(0)).invoke(first));
        proxy().addLater("only ordered");
        cluster.orderNext();
        Cluster.Node old = cluster.nodes.get(0);

        cluster.recover();
        old.settle();

        assertEquals(result, cluster.settled(((ServiceInvoker) cluster.at(0)).invoke(first)));
        assertEquals(2, add("c"));
        assertEquals(2, notes.executed);
    }

    private void update(NotesService object) {
        cluster.replace(
                0,
                next -> next.services()
                        .replicate(NotesService.class, "s", object)
                        .active());
        cluster.settle();
    }

    private Registration export(long serviceId) {
        Registration registration = cluster.at(0)
                .replicate(NotesService.class, "s", notes)
                .properties(Map.of("endpoint.service.id", serviceId))
                .active();
        cluster.settle();
        return registration;
    }

    @Test
    void replacement_of_the_model_bundle_waits_for_the_running_call_and_repeats_no_call() {
        PlainNotesService slow = new PlainNotesService() {
            @Override
            public int add(String text) {
                int size = super.add(text);
                if (executed == 2) {
                    update(this);
                }
                return size;
            }
        };
        replicate(0, NotesService.class, slow);
        add("before");
        int loads = slow.loads;

        var running = cluster.at(1).proxy(NotesService.class, "s").addLater("running");
        cluster.settle();

        assertEquals(2, cluster.settled(running));
        assertEquals(3, add("after"));
        assertEquals(3, slow.executed);
        assertEquals(loads, slow.loads);
    }

    @Test
    void service_exported_again_after_the_model_bundle_was_replaced_executes_only_missed_calls() {
        Registration exported = export(7);
        replicate(1, NotesService.class, new PlainNotesService());
        add("before");

        exported.close();
        cluster.settle();
        cluster.replace(0, next -> {});
        add("missed");
        export(7);

        assertEquals(3, add("after"));
        assertEquals(3, notes.executed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void object_that_the_application_registers_again_reloads_the_state(boolean isExported) {
        Registration first = isExported ? export(7) : replicate(0, NotesService.class, notes);
        add("kept");
        first.close();
        notes.texts.clear();

        if (isExported) {
            export(8);
        } else {
            replicate(0, NotesService.class, notes);
        }

        assertEquals(2, add("next"));
    }

    @Test
    void primary_reuses_its_pending_result_instead_of_re_executing_after_the_model_bundle_is_replaced() {
        cluster.at(0).replicate(NotesService.class, "s", notes).hotStandby();
        cluster.settle();
        Cluster.Node primary = cluster.nodes.get(0);
        var call = cluster.at(1).proxy(NotesService.class, "s").addLater("a");
        cluster.orderNext();
        primary.rejects = true;
        primary.settle();
        notes.mark = " again";

        cluster.replace(
                0,
                next -> next.services()
                        .replicate(NotesService.class, "s", notes)
                        .hotStandby());
        cluster.nodes.get(0).settle();

        assertEquals(1, cluster.settled(call));
        assertEquals(List.of("a"), notes.texts);
    }

    @Test
    void different_object_registered_after_the_model_bundle_is_replaced_loads_the_state() {
        replicate(0, NotesService.class, notes);
        add("kept");

        update(new PlainNotesService());

        assertEquals(2, add("next"));
    }

    @Test
    void evicted_call_results_cause_no_mismatch_between_replicas_after_a_recovery_from_the_log() {
        replicate(0, NotesService.class, notes);
        replicate(1, NotesService.class, new PlainNotesService());
        add("x".repeat(60_000));
        for (int i = 0; i < 200; i++) {
            cluster.settled(proxy().all());
        }

        cluster.recover();

        assertEquals(2, add("b"));
        assertEquals(2, notes.executed);
        assertEquals(0, cluster.at(0).statistics().number("services.mismatches"));
    }

    @Test
    void object_from_a_diverged_history_reloads_the_state_when_its_node_rejoins() {
        Cluster other = new Cluster(2);
        other.at(0).replicate(NotesService.class, "s", notes).active();
        other.settle();
        for (String text : List.of("other", "same")) {
            other.settled(other.at(0).proxy(NotesService.class, "s").addLater(text));
        }
        Cluster.Node loser = other.nodes.get(0);
        other.crash(0);
        replicate(0, NotesService.class, new PlainNotesService());
        add("own");
        add("same");

        cluster.rejoin(loser, "m2");

        assertEquals(List.of("own", "same"), notes.texts);
    }

    @Test
    void a_member_without_an_object_keeps_the_state_when_the_only_replica_crashes() {
        replicate(0, NotesService.class, notes);
        add("kept");
        cluster.crash(0);

        replicate(0, NotesService.class, new PlainNotesService());

        assertEquals(2, add("next"));
    }

    @Test
    void only_replica_keeps_its_state_and_repeats_no_call_when_it_rejoins() {
        replicate(0, NotesService.class, notes);
        add("kept");
        Cluster.Node excluded = cluster.nodes.get(0);
        cluster.crash(0);

        cluster.rejoin(excluded, "m2");

        assertEquals(2, add("next"));
        assertEquals(2, notes.executed);
    }

    interface Old {
        CompletableFuture<Void> open();
    }

    interface Cents extends Old {
        CompletableFuture<Void> book(List<Long> amounts);
    }

    interface Euros extends Old {
        CompletableFuture<Void> book(List<Double> amounts);
    }

    private <T> Registration replicate(int at, Class<T> type) {
        return replicate(
                at,
                type,
                type.cast(Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type, Replicated.class},
                        (self, method, arguments) -> CompletableFuture.completedFuture(null))));
    }

    @Test
    void a_new_method_can_be_called_once_all_objects_have_it() {
        replicate(0, Cents.class);
        Registration old = replicate(1, Old.class);
        Cents cents = cluster.at(0).proxy(Cents.class, "s");

        cluster.settled(cents.open());
        assertFails("not all objects", cents.book(List.of(1L)));
        assertFails(
                "not all objects",
                ((ServiceInvoker) cluster.at(0)).invoke(new JsonCall("s", "book", List.of(List.of()), "id")));

        old.close();
        cluster.settle();
        cluster.settled(cents.book(List.of(1L)));
    }

    @Test
    void service_method_can_be_removed_or_change_its_parameter_types_after_a_checkpoint() {
        Registration first = replicate(0, Cents.class);
        cluster.settled(cluster.at(0).proxy(Cents.class, "s").book(List.of(1L)));
        first.close();

        Registration second = replicate(0, Euros.class);
        cluster.settled(cluster.at(0).proxy(Euros.class, "s").book(List.of(1.5)));
        second.close();
        replicate(0, Old.class);

        cluster.settled(cluster.at(0).ready("s"));
        assertFails("has no method 'book", cluster.at(0).proxy(Cents.class, "s").book(List.of(1L)));
    }

    @Test
    void object_that_lacks_a_method_needed_for_the_replay_fails_and_names_the_method() {
        replicate(0, Cents.class);
        cluster.settled(cluster.at(0).proxy(Cents.class, "s").book(List.of(1L)));
        cluster.crash(0);

        replicate(0, Old.class);

        assertFails("has no method book(java.util.List)", cluster.at(0).ready("s"));
    }
}
