package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.OutcomeUnknownException;
import org.junit.jupiter.api.Test;

/**
 * Tests services that call other services. Where a real service method would block, the test's method runs the cluster
 * itself.
 */
class NestedCallsTest {

    private static final CompletableFuture<String> DONE = CompletableFuture.completedFuture("done");

    interface Step {
        CompletableFuture<String> run(boolean nested);
    }

    private final Cluster cluster = new Cluster(2);

    private static Step replicate(Cluster in, int node, String name, Step object) {
        in.at(node).replicate(Step.class, name, object).stateless().hotStandby();
        in.settle();
        return in.at(node).proxy(Step.class, name);
    }

    private static CompletableFuture<String> settled(Cluster in, CompletableFuture<String> call) {
        return CompletableFuture.completedFuture(in.settled(call.exceptionally(Throwable::toString)));
    }

    @Test
    void cyclic_service_calls_across_two_members_are_rejected() {
        Step b = cluster.at(0).proxy(Step.class, "b");
        Step a = cluster.at(1).proxy(Step.class, "a");
        replicate(cluster, 0, "a", nested -> nested ? settled(cluster, b.run(true)) : DONE);
        replicate(cluster, 1, "b", nested -> settled(cluster, a.run(false)));

        String answer = cluster.settled(a.run(true));

        assertTrue(answer.contains("REFUSED") && answer.contains("a -> b -> a"), answer);
        assertEquals("done", cluster.settled(b.run(true)));
    }

    @Test
    void a_service_of_the_same_name_in_another_group_can_be_called() {
        Cluster other = new Cluster(1);
        Step far = replicate(other, 0, "a", nested -> DONE);
        Step near = replicate(cluster, 0, "a", nested -> settled(other, far.run(false)));

        assertEquals("done", cluster.settled(near.run(true)));
    }

    @Test
    void service_that_calls_itself_from_another_thread_is_reported_and_times_out() {
        Step a = cluster.at(0).proxy(Step.class, "a");
        replicate(cluster, 0, "a", nested -> {
            if (nested) {
                var inner = CompletableFuture.supplyAsync(() -> a.run(false))
                        .orTimeout(60, TimeUnit.SECONDS)
                        .join();
                cluster.tick(30);
                assertTrue(why().contains("running for 30 s"), why());
                assertFalse(inner.isDone());
                cluster.tick(1);
                assertInstanceOf(
                        OutcomeUnknownException.class, cluster.settled(inner.handle((value, failure) -> failure)));
            }
            return DONE;
        });

        assertEquals("done", cluster.settled(a.run(true)));
        assertEquals("", why());
    }

    @Test
    void actively_replicated_service_cannot_call_other_services_in_any_group() {
        for (Cluster in : List.of(cluster, new Cluster(1))) {
            Step inner = replicate(in, 0, "inner", nested -> DONE);
            try (var unused = cluster.at(0)
                    .replicate(Step.class, "outer", nested -> settled(in, inner.run(false)))
                    .stateless()
                    .active()) {
                String answer =
                        cluster.settled(cluster.at(0).proxy(Step.class, "outer").run(true));

                assertTrue(answer.contains("REFUSED") && answer.contains("hot-standby"), answer);
            }
            cluster.settle();
        }
    }

    private String why() {
        return Objects.requireNonNull(cluster.at(0).list().get("a")).detail();
    }
}
