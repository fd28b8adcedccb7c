package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.commands.Extension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the container's health check, including a group that becomes active at any point during a check. */
class ContainerHealthTest {

    @ParameterizedTest
    @CsvSource({"0, , true", "0, starting, false", "1, starting, false", "2, starting, false"})
    void a_node_is_healthy_only_if_the_checks_of_its_extensions_pass(
            int readsWhileJoining, String whyNotReady, boolean healthy) throws InterruptedException {
        AtomicInteger reads = new AtomicInteger();
        Supplier<Group.State> state =
                () -> reads.incrementAndGet() > readsWhileJoining ? Group.State.ACTIVE : Group.State.JOINING;
        List<Extension.Fault> faults = whyNotReady == null ? List.of() : List.of(new Extension.Fault("", whyNotReady));
        List<Group> groups = new ArrayList<>();
        groups.add(proxy(Group.class, (self, method, arguments) -> switch (method.getName()) {
            case "state" -> state.get();
            case "status" ->
                new Group.Status(
                        state.get(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        List.of(),
                        Duration.ZERO,
                        Duration.ZERO);
            default -> "";
        }));

        ContainerHealth health = new ContainerHealth(() -> groups, List::of, group -> faults)
                .await(Duration.ZERO, System::nanoTime, new PrintStream(OutputStream.nullOutputStream()));

        assertEquals(healthy, health.isGood());
        assertEquals(healthy, health.isGood(), "the verdict has changed without another check");
    }

    @ParameterizedTest
    @CsvSource({"false, 100", "true, 10"})
    void wait_for_a_healthy_node_ends_early_on_a_permanent_problem_and_otherwise_at_its_timeout(
            boolean lasting, long seconds) throws InterruptedException {
        AtomicLong now = new AtomicLong();
        Supplier<List<Problems.Problem>> slowCheck = () -> {
            now.addAndGet(Duration.ofSeconds(5).toNanos());
            return List.of(new Problems.Problem("a problem", lasting));
        };

        new ContainerHealth(List::of, slowCheck, any -> List.of())
                .await(Duration.ofSeconds(100), now::get, new PrintStream(OutputStream.nullOutputStream()));

        assertEquals(Duration.ofSeconds(seconds), Duration.ofNanos(now.get()));
    }

    @ParameterizedTest
    @CsvSource({"MODEL_FAILED, false", "MODEL_STARTING, false", "MODEL_DEGRADED, true", "NOT_VOTING, true"})
    void local_check_fails_for_a_starting_or_failed_model_but_tolerates_warnings(
            Group.Condition.Kind kind, boolean hasStarted) throws InterruptedException {
        Group.Status status = new Group.Status(
                Group.State.ACTIVE,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new Group.Condition(kind, "planted")),
                false,
                List.of(),
                Duration.ZERO,
                Duration.ZERO);
        Group group = proxy(Group.class, (self, method, arguments) -> switch (method.getName()) {
            case "state" -> status.state();
            case "status" -> status;
            default -> "";
        });

        ContainerHealth health = new ContainerHealth(() -> List.of(group), List::of, any -> List.of())
                .local(true)
                .await(Duration.ZERO, System::nanoTime, new PrintStream(OutputStream.nullOutputStream()));

        assertEquals(hasStarted, health.isGood());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
