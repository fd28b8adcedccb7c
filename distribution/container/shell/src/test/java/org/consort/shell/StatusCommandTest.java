package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Health;
import org.consort.internal.osgi.ProblemCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest {

    private static final PrintStream NOWHERE = new PrintStream(OutputStream.nullOutputStream());

    @ParameterizedTest
    @CsvSource({"COMPONENT_WAITING, 100", "COMPONENT_FAILED, 10"})
    void wait_for_a_healthy_node_ends_early_on_a_permanent_problem_and_otherwise_at_its_timeout(
            ProblemCode code, long seconds) throws InterruptedException {
        AtomicLong now = new AtomicLong();
        Supplier<Health> slowCheck = () -> {
            now.addAndGet(Duration.ofSeconds(5).toNanos());
            return new Health(List.of(code.of("part", "a problem")));
        };

        new StatusCommand(List::of, slowCheck).await(Duration.ofSeconds(100), now::get, NOWHERE);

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

        StatusCommand command = new StatusCommand(List::of, () -> Health.of("main", status))
                .local(true)
                .await(Duration.ZERO, System::nanoTime, NOWHERE);

        assertEquals(hasStarted, command.isGood());
    }

    @Test
    void wait_outlasts_a_permanent_problem_until_the_http_server_can_show_it() throws InterruptedException {
        AtomicLong seconds = new AtomicLong();
        Health.Problem rejected = ProblemCode.CONFIGURATION_REJECTED.of("file", "a mistake");
        Supplier<Health> check = () -> new Health(
                seconds.incrementAndGet() < 10 ? List.of(rejected, DeferredHttpStart.PENDING) : List.of(rejected));

        new StatusCommand(List::of, check)
                .await(
                        Duration.ofSeconds(100),
                        () -> Duration.ofSeconds(seconds.get()).toNanos(),
                        NOWHERE);

        assertEquals(13, seconds.get());
    }
}
