package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.spi.model.StateMachineContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the status conditions that a model raises and clears. */
class ModelConditionsTest extends Scenarios {

    private static final Condition FAILED = new Condition(Kind.MODEL_FAILED, "the part has failed");
    private static final Condition STARTING = new Condition(Kind.MODEL_STARTING, "the part is loading");

    @BeforeEach
    void setSeeds() {
        cluster.seeds("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"MODEL_FAILED, false", "MODEL_STARTING, false", "MODEL_DEGRADED, true", "STORE_NEARLY_FULL, true"})
    void condition_raised_by_a_model_is_listed_in_the_group_status_until_the_model_clears_it(
            Kind kind, boolean isReady) {
        cluster.startAll("a");
        List<String> details = new ArrayList<>();
        cluster.group("a").listen(new GroupListener() {
            @Override
            public void onState(Group.State state, String why) {
                details.add(why);
            }
        });
        cluster.run(10);
        details.clear();

        context("a").raise("part", new Condition(kind, "planted"));

        assertEquals(List.of(new Condition(kind, "planted")), status("a").conditions());
        assertEquals("planted", cluster.group("a").stateDetail());
        assertEquals(isReady, status("a").isReady());
        assertFalse(status("a").isHealthy());

        cluster.run(10);
        context("a").clear("part");

        assertTrue(status("a").isHealthy());
        cluster.run(10);
        assertEquals(List.of("planted", ""), details);
    }

    @Test
    void model_cannot_raise_condition_kinds_that_are_reserved_for_the_host() {
        cluster.startAll("a");

        assertThrows(
                IllegalArgumentException.class,
                () -> context("a").raise("part", new Condition(Kind.DISK_FAILING, "planted")));
    }

    @Test
    void status_lists_the_first_conditions_of_each_kind_and_summarizes_the_rest() {
        cluster.startAll("a");
        for (int i = 0; i < 10; i++) {
            context("a").raise("part " + i, new Condition(Kind.MODEL_STARTING, "loading " + i));
        }
        context("a").clear("part 0");
        context("a").raise("part 1", FAILED);

        assertEquals(
                List.of(
                        FAILED.message(),
                        "loading 2",
                        "loading 3",
                        "loading 4",
                        "model 'history' reports 5 more conditions of this kind: see the log"),
                status("a").conditions().stream().map(Condition::message).toList());
    }

    @Test
    void rejoining_node_is_never_ready_if_its_new_state_machine_raises_a_condition_in_its_first_view() {
        cluster.startAll("a", "b");
        StateMachineContext old = context("b");
        old.raise("old", FAILED);
        cluster.group("b").get(HistoryModel.NodeModel.class).atFirstView = next -> next.raise("new", STARTING);
        MemberId before = cluster.group("b").self();

        old.eject(before, "planted");
        cluster.await("the rejoin", () -> {
            Group.Status status = status("b");
            assertFalse(status.isReady());
            assertFalse(status.state() == Group.State.JOINING && status.has(Kind.MODEL_FAILED));
            return status.state() == Group.State.ACTIVE
                    && !cluster.group("b").self().equals(before);
        });
        old.raise("late", FAILED);
        old.clear("new");

        assertEquals(List.of(STARTING), status("b").conditions());
    }

    @Test
    void conditions_end_when_the_bundle_of_the_model_is_stopped() {
        cluster.startAll("a", "b");
        StateMachineContext old = context("b");
        old.raise("part", FAILED);

        cluster.replaced(cluster.release("b", cluster.historyFactory("b")));
        old.raise("late", FAILED);

        assertFalse(status("b").has(Kind.MODEL_FAILED));
    }

    @Test
    void node_with_a_failed_model_is_never_ready_while_the_bundle_of_the_model_is_updated() {
        cluster.startAll("a", "b");
        Object factory = cluster.historyFactory("b");
        context("b").raise("part", FAILED);

        CompletableFuture<Boolean> released = cluster.release("b", factory);
        cluster.await("the release of the bundle", () -> {
            assertFalse(status("b").isReady());
            return released.isDone();
        });
        cluster.run(1000);
        assertFalse(status("b").isReady());

        assertTrue(cluster.install("b", factory));
        assertTrue(status("b").isHealthy());
    }

    @Test
    void node_is_not_ready_once_the_bundle_of_a_model_has_been_stopped_for_two_seconds() {
        cluster.startAll("a", "b");
        Object factory = cluster.historyFactory("b");

        cluster.replaced(cluster.release("b", factory));
        cluster.run(1000);
        assertTrue(status("b").isHealthy());
        cluster.run(2000);
        assertTrue(status("b").has(Kind.MODEL_MISSING));
        assertFalse(status("b").isReady());

        assertTrue(cluster.install("b", factory));
        assertTrue(status("b").isHealthy());
    }

    @Test
    void a_condition_is_logged_once_for_each_kind_with_its_stack_trace() {
        cluster.startAll("a");

        String log = CapturedLog.of(() -> {
            context("a").raise("part", STARTING);
            context("a").raise("part", FAILED, new IllegalStateException("the first cause"));
            context("a").raise("part", new Condition(Kind.MODEL_FAILED, "other text"), new Error("the second cause"));
            context("a").raise("part", new Condition(Kind.MODEL_DEGRADED, "it limps"));
        });

        List<String> codes = log.lines()
                .filter(line -> line.contains("CONSORT-"))
                .map(line -> line.replaceAll(".*(CONSORT-\\w+).*", "$1"))
                .toList();
        assertEquals(List.of("CONSORT-H125", "CONSORT-H126"), codes, log);
        assertTrue(log.contains("IllegalStateException: the first cause") && log.contains("\tat "), log);
        assertFalse(log.contains("the second cause"), log);
    }

    @Test
    void flood_of_failures_is_rate_limited_in_the_log_and_omitted_failures_are_counted() {
        cluster.startAll("a");

        String log = CapturedLog.of(() -> {
            for (int i = 0; i < 25; i++) {
                context("a").logFailure("a handler has failed", new IllegalStateException("planted"));
            }
            cluster.run(10_001);
            context("a").logFailure("a handler has failed", new IllegalStateException("the last one"));
        });

        assertEquals(
                11, log.lines().filter(line -> line.contains("CONSORT-H127")).count(), log);
        assertTrue(log.contains("omitted=15") && log.contains("IllegalStateException: the last one"), log);
    }

    private StateMachineContext context(String node) {
        return cluster.history(node).context;
    }

    private Group.Status status(String node) {
        return cluster.group(node).status();
    }
}
