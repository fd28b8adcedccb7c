package org.consort.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.felix.hc.api.Result;
import org.consort.Group;
import org.consort.Health;
import org.consort.Outcome;
import org.consort.commands.Extension;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.InlineHandler;
import org.consort.internal.osgi.OpenGroup;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeTest {

    private static final Await AWAIT = Await.real(60_000);

    private SingleMemberGroup single;

    @BeforeEach
    void start() throws Exception {
        single = new SingleMemberGroup();
    }

    @AfterEach
    void stop() {
        single.close();
    }

    private List<String> faults(Probe probe) {
        return probe.faults(single.watched.health().get());
    }

    @Test
    void a_member_of_its_group_is_ready_and_healthy() {
        AWAIT.until("it is well", () -> faults(Probe.HEALTHY).isEmpty());
        assertEquals(List.of(), faults(Probe.READY));
        assertEquals(Result.Status.OK, check(Probe.READY));
    }

    @Test
    void readiness_fails_if_a_group_was_left_or_none_is_open() {
        single.group.leave().join();
        assertEquals(List.of("group 'orders' is LEFT"), faults(Probe.READY));
        single.services.removeGroup(new OpenGroup(single.group));
        assertEquals(List.of("no group is configured"), faults(Probe.READY));
        assertEquals(Result.Status.TEMPORARILY_UNAVAILABLE, check(Probe.READY));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "MODEL_FAILED, false, a model of group 'orders' has failed",
                "MODEL_MISSING, false, a model of group 'orders' is being replaced",
                "MODEL_STARTING, false, a model of group 'orders' is starting",
                "NOT_VOTING, false, the vote of this node in group 'orders' does not count",
                "MODEL_DEGRADED, true, group 'orders': model degraded"
            })
    void status_conditions_fail_the_health_and_readiness_probes_but_a_degraded_model_stays_ready(
            Group.Condition.Kind kind, boolean isReady, String fault) {
        Group.Status status =
                single.group.status().withState(Group.State.ACTIVE, List.of(new Group.Condition(kind, "planted")));
        Health health = Health.of("orders", status);

        assertEquals(isReady ? List.of() : List.of(fault), Probe.READY.faults(health));
        assertEquals(List.of(fault), Probe.HEALTHY.faults(health));
    }

    @Test
    void stuck_group_thread_does_not_block_the_probes() {
        CountDownLatch stuck = new CountDownLatch(1);
        CountDownLatch free = new CountDownLatch(1);
        Control control = single.group.get(Control.class);
        control.register("stick", (InlineHandler) execution -> {
            stuck.countDown();
            try {
                free.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return ByteBuffer.allocate(0);
        });
        CompletableFuture<?> change = Outcome.of(control.submit(Change.of("stick", "")));
        try {
            assertTrue(await(stuck));
            assertEquals(List.of(), faults(Probe.READY));
        } finally {
            free.countDown();
        }
        change.join();
    }

    @Test
    void member_that_needs_a_restart_fails_liveness() {
        Group.Status status = single.group
                .status()
                .withState(
                        Group.State.ACTIVE,
                        List.of(new Group.Condition(Group.Condition.Kind.RESTART_NEEDED, "planted")));

        Result result = new NodeCheck(Probe.LIVE, () -> Health.of("orders", status)).execute();

        assertEquals(Result.Status.CRITICAL, result.getStatus());
    }

    @Test
    @Tag("full")
    void watchdog_times_out_on_a_hanging_query_and_recovers_afterwards() {
        CountDownLatch never = new CountDownLatch(1);
        for (int i = 0; i < 2; i++) {
            assertTrue(single.watchdog.ask(() -> await(never)).isEmpty());
        }
        never.countDown();
        AWAIT.until("it is back", () -> single.watchdog.ask(() -> true).isPresent());
    }

    private Result.Status check(Probe probe) {
        return new NodeCheck(probe, single.watched.health()).execute().getStatus();
    }

    private static boolean await(CountDownLatch latch) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return latch.await(60, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    // Ignore the interrupt for now, to imitate an uninterruptible wait for a lock.
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void a_node_is_not_ready_while_the_check_of_an_extension_fails() {
        AtomicReference<Supplier<Optional<Extension.Fault>>> result = new AtomicReference<>(Optional::empty);
        single.services.addExtension(new Extension() {
            @Override
            public String name() {
                return "shop";
            }

            @Override
            public Optional<Fault> check(Group group) {
                return result.get().get();
            }
        });
        assertEquals(List.of(), faults(Probe.READY));

        result.set(() -> Optional.of(new Extension.Fault("the shop is closed", "a secret reason")));
        assertEquals(List.of("the shop is closed"), faults(Probe.READY));

        result.set(() -> {
            throw new IllegalStateException("a secret reason");
        });
        assertEquals(List.of("the health check of extension 'shop' has failed in group 'orders'"), faults(Probe.READY));
    }
}
