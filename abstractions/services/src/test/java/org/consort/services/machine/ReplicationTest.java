package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.ServiceInfo.Role;
import org.consort.service.ServiceInvocationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results that callers receive and the states of the replicas, for each replication algorithm. */
class ReplicationTest {

    private final List<PlainNotesService> objects = new ArrayList<>();

    private Cluster cluster(String algorithm, int members, int replicas) {
        Cluster cluster = new Cluster(members);
        for (int i = 0; i < replicas; i++) {
            replicate(cluster, i, algorithm);
        }
        return cluster;
    }

    private void replicate(Cluster cluster, int at, String algorithm) {
        PlainNotesService object = new PlainNotesService.Growing();
        objects.add(object);
        cluster.at(at).replicate(NotesService.class, "ledger", object).using(algorithm);
        cluster.settle();
    }

    private static CompletableFuture<Integer> add(Cluster cluster, int at, String text) {
        return cluster.at(at).proxy(NotesService.class, "ledger").addLater(text);
    }

    /**
     * One member has created the service, and a second member has received the state from the first. No snapshot has
     * been taken since then.
     */
    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void service_state_is_recovered_from_the_logs_after_all_members_restart(String algorithm) {
        for (int returns = 0; returns < 2; returns++) {
            objects.clear();
            Cluster cluster = cluster(algorithm, 3, 2);
            add(cluster, 0, "one");
            cluster.settle();
            add(cluster, 2, "two");
            cluster.settle();

            cluster.restart();
            cluster.settle();
            replicate(cluster, returns, algorithm);
            cluster.tick(20);

            assertEquals(3, cluster.settled(add(cluster, 2, "three")));
            assertEquals(List.of("one", "two", "three"), objects.get(2).texts);
        }
    }

    private static Throwable failure(Cluster cluster, CompletableFuture<?> call) {
        cluster.settle();
        return assertThrows(CompletionException.class, call::join).getCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void calls_from_all_members_reach_all_objects_once_and_in_one_order(String algorithm) {
        Cluster cluster = cluster(algorithm, 4, 3);
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            calls.add(add(cluster, i % 4, "t" + i));
        }
        cluster.settle();
        List<String> texts = objects.get(0).texts;
        assertEquals(40, texts.size());
        for (int i = 0; i < 40; i++) {
            assertEquals("t" + i, texts.get(calls.get(i).join() - 1));
        }
        objects.forEach(object -> assertEquals(texts, object.texts));
    }

    @ParameterizedTest
    @CsvSource({"active, 0", "active, 1", "hot-standby, 0", "hot-standby, 1"})
    void pending_calls_are_answered_by_another_replica_when_the_callers_local_object_is_unregistered(
            String algorithm, int member) {
        Cluster cluster = new Cluster(2);
        List<Registration> registrations = registerAtAll(cluster, algorithm);
        CompletableFuture<Integer> first = add(cluster, member, "a");
        CompletableFuture<Integer> second = add(cluster, member, "b");

        registrations.get(member).close();

        assertEquals(1, cluster.settled(first));
        assertEquals(2, cluster.settled(second));
        assertEquals(List.of("a", "b"), objects.get(1 - member).texts);
    }

    @Test
    void unregistering_the_local_object_makes_a_call_outcome_unknown_if_others_evicted_its_result() {
        Cluster cluster = new Cluster(2);
        List<Registration> registrations = registerAtAll(cluster, "active");
        CompletableFuture<Integer> oldest = add(cluster, 0, "oldest");
        for (int i = 0; i < 256; i++) {
            add(cluster, 0, "later");
        }

        registrations.get(0).close();

        assertInstanceOf(OutcomeUnknownException.class, failure(cluster, oldest));
    }

    private List<Registration> registerAtAll(Cluster cluster, String algorithm) {
        List<Registration> registrations = new ArrayList<>();
        for (int at = 0; at < 2; at++) {
            objects.add(new PlainNotesService.Growing());
            registrations.add(cluster.at(at)
                    .replicate(NotesService.class, "ledger", objects.get(at))
                    .using(algorithm));
            cluster.settle();
        }
        return registrations;
    }

    @Test
    void with_hot_standby_only_the_primary_executes_calls() {
        Cluster cluster = cluster("hot-standby", 3, 3);
        cluster.settled(add(cluster, 1, "a"));
        assertEquals(List.of(1, 0, 0), objects.stream().map(o -> o.executed).toList());
    }

    @Test
    void non_incremental_primary_sends_its_whole_state_to_the_standby() {
        Cluster cluster = new Cluster(2);
        PlainNotesService one = new PlainNotesService();
        PlainNotesService two = new PlainNotesService();
        cluster.at(0).replicate(NotesService.class, "ledger", one).hotStandby();
        cluster.settle();
        cluster.at(1).replicate(NotesService.class, "ledger", two).hotStandby();
        cluster.settle();
        cluster.settled(add(cluster, 1, "a"));
        cluster.settled(add(cluster, 0, "b"));
        assertEquals(List.of("a", "b"), two.texts);
        assertEquals(0, two.executed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void second_replica_takes_over_pending_calls_when_the_first_replica_crashes(String algorithm) {
        Cluster cluster = cluster(algorithm, 3, 2);
        cluster.settled(add(cluster, 2, "a"));
        CompletableFuture<Integer> open = add(cluster, 2, "b");
        cluster.orderNext();
        cluster.crash(0);
        assertEquals(2, cluster.settled(open));
        assertEquals(3, cluster.settled(add(cluster, 0, "c")));
        assertEquals(List.of("a", "b", "c"), objects.get(1).texts);
    }

    @Test
    void result_from_a_crashed_primary_is_ignored_if_it_is_ordered_after_the_view_change() {
        Cluster cluster = cluster("hot-standby", 3, 2);
        objects.get(0).mark = " of the first";
        CompletableFuture<Integer> open = add(cluster, 2, "a");
        cluster.orderNext();
        cluster.nodes.get(0).settle();
        Cluster.Node first = cluster.nodes.get(0);
        cluster.crash(0);
        // The crashed primary's result is ordered after the view that excludes that primary.
        cluster.settle();
        assertEquals(1, cluster.settled(open));
        assertEquals(1, objects.get(0).executed, first.member.name() + " had executed it");
        assertEquals(List.of("a"), objects.get(1).texts);
    }

    @Test
    void former_primary_that_is_ahead_of_the_log_is_reset_to_the_replicated_state() {
        Cluster cluster = cluster("hot-standby", 2, 0);
        PlainNotesService.Growing first = new PlainNotesService.Growing();
        var registration =
                cluster.at(0).replicate(NotesService.class, "ledger", first).hotStandby();
        cluster.settle();
        replicate(cluster, 1, "hot-standby");
        cluster.settled(add(cluster, 1, "a"));
        CompletableFuture<Integer> open = add(cluster, 1, "b");
        cluster.orderNext();
        cluster.nodes.get(0).holds = true;
        cluster.nodes.get(0).settle();
        assertEquals(List.of("a", "b"), first.texts);
        cluster.nodes.get(0).holds = false;
        registration.close();
        cluster.at(0).replicate(NotesService.class, "ledger", first).hotStandby();
        cluster.settle();
        cluster.tick(3);
        assertEquals(2, cluster.settled(open));
        // Let the result from the member's first term as primary be ordered now. The result must be ignored, even
        // though that member is the primary again.
        cluster.nodes.get(0).release();
        cluster.settled(add(cluster, 0, "c"));
        assertEquals(List.of("a", "b", "c"), objects.get(0).texts);
        assertEquals(objects.get(0).texts, first.texts);
    }

    @Test
    void result_from_an_earlier_term_is_ignored_even_if_its_sender_is_the_primary_again() {
        Cluster cluster = cluster("hot-standby", 3, 2);
        PlainNotesService first = objects.get(0);
        CompletableFuture<Integer> open = add(cluster, 2, "a");
        cluster.orderNext();
        cluster.nodes.get(0).holds = true;
        cluster.nodes.get(0).settle();
        cluster.nodes.get(0).holds = false;
        long index = cluster.nodes.get(0).machine.index();
        // The first member briefly loses its role as primary.
        cluster.nodes.forEach(node -> {
            ReplicatedService service = node.machine.service("ledger").orElseThrow();
            service.retire(cluster.nodes.get(0).member.id(), Retirement.WITHDRAWN, index + 1);
            service.settle();
        });
        cluster.nodes.get(0).settle();
        cluster.settle();
        cluster.tick(2);
        assertEquals(1, cluster.settled(open));
        cluster.crash(1);
        CompletableFuture<Integer> next = add(cluster, 1, "b");
        cluster.orderNext();
        cluster.nodes.get(0).release();
        assertEquals(2, cluster.settled(next));
        assertEquals(List.of("a", "b"), first.texts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void exception_thrown_by_a_service_reaches_the_caller(String algorithm) {
        Cluster cluster = cluster(algorithm, 2, 1);
        NotesService proxy = cluster.at(1).proxy(NotesService.class, "ledger");
        CompletableFuture<Void> declared = fail(proxy, "declared");
        assertEquals(
                "no money",
                assertInstanceOf(NotesService.OverdrawnException.class, failure(cluster, declared))
                        .getMessage());
        ServiceInvocationException other =
                assertInstanceOf(ServiceInvocationException.class, failure(cluster, fail(proxy, "otherwise")));
        assertEquals(IllegalStateException.class.getName(), other.type());
        assertEquals(1, cluster.settled(proxy.addLater("it serves on")));
    }

    private static CompletableFuture<Void> fail(NotesService proxy, String how) {
        try {
            return proxy.fail(how);
        } catch (NotesService.OverdrawnException e) {
            throw new AssertionError(e);
        }
    }

    /** The other side of the partition may have executed the call, so a retry could execute it twice. */
    @Test
    void call_rejected_after_a_timeline_change_has_an_unknown_outcome() {
        Cluster cluster = cluster("active", 2, 1);
        CompletableFuture<Integer> onItsWay = add(cluster, 1, "x");
        cluster.changeTimeline();
        cluster.crash(0);

        assertInstanceOf(OutcomeUnknownException.class, failure(cluster, onItsWay));
        assertInstanceOf(NotExecutedException.class, failure(cluster, add(cluster, 0, "later")));
    }

    @Test
    void service_removal_rejected_after_a_timeline_change_has_an_unknown_outcome() {
        Cluster cluster = cluster("active", 2, 1);
        String name = cluster.at(1).list().keySet().iterator().next();
        CompletableFuture<Void> onItsWay = cluster.at(1).remove(name);
        cluster.changeTimeline();

        assertInstanceOf(OutcomeUnknownException.class, cluster.failure(onItsWay));
        assertInstanceOf(
                NotExecutedException.class, cluster.failure(cluster.at(1).remove(name)));
    }

    @Test
    void call_to_a_missing_service_or_method_is_reported_as_not_executed() {
        Cluster cluster = cluster("active", 2, 1);
        NotExecutedException none = assertInstanceOf(
                NotExecutedException.class,
                failure(
                        cluster,
                        cluster.at(0).proxy(NotesService.class, "other").addLater("x")));
        assertEquals(Outcome.Reason.NO_SUCH_TARGET, none.reason());
        NotExecutedException wrong = assertInstanceOf(
                NotExecutedException.class,
                failure(cluster, cluster.at(0).proxy(Other.class, "ledger").remove()));
        assertEquals(Outcome.Reason.REFUSED, wrong.reason());
    }

    /** An interface with a method that the service does not have. */
    interface Other {
        CompletableFuture<Integer> remove();
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void pending_call_has_an_unknown_outcome_when_the_last_replica_crashes(String algorithm) {
        Cluster cluster = cluster(algorithm, 2, 1);
        CompletableFuture<Integer> open = add(cluster, 1, "a");
        cluster.orderNext();
        cluster.crash(0);
        assertInstanceOf(OutcomeUnknownException.class, failure(cluster, open));
        assertInstanceOf(NotExecutedException.class, failure(cluster, add(cluster, 0, "b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void calls_are_rejected_while_too_many_calls_are_pending(String algorithm) {
        Cluster cluster = cluster(algorithm, 2, 1);
        List<CompletableFuture<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            calls.add(add(cluster, 1, "t" + i));
        }
        // The object's worker threads do not run meanwhile.
        while (cluster.orderNext()) {
            cluster.nodes.get(1).callbacks().forEach(Runnable::run);
            cluster.nodes.get(1).callbacks().clear();
        }
        long refused = calls.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
        assertTrue(refused >= 904, refused + " refused");
        cluster.settle();
        long done =
                calls.stream().filter(call -> !call.isCompletedExceptionally()).count();
        assertEquals(5_000, done + refused);
        assertEquals(done, objects.get(0).texts.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"active", "hot-standby"})
    void checkpoints_limit_the_number_of_operations_that_must_be_replayed(String algorithm) {
        Cluster cluster = cluster(algorithm, 2, 2);
        for (int i = 0; i < 10_000; i++) {
            add(cluster, 0, "t" + i);
            if (i % 200 == 0) {
                cluster.settle();
            }
        }
        cluster.settle();
        cluster.nodes.forEach(node -> {
            ServiceState state = node.machine.service("ledger").orElseThrow().state();
            assertTrue(state.operations().size() < 6_000, state.operations().size() + " items");
        });
        cluster.join();
        replicate(cluster, 2, algorithm);
        assertEquals(objects.get(0).texts, objects.get(2).texts);
        assertEquals(
                List.of(Role.READY, Role.READY, Role.READY),
                cluster.at(2).list().get("ledger").replicas().stream()
                        .map(c -> c.role())
                        .toList());
    }
}
