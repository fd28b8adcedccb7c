package org.consort.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.consort.commands.CommandException;
import org.consort.commands.Endpoint;
import org.consort.internal.Daemons;
import org.consort.internal.osgi.OpenGroup;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests candidates with real guards and daemons, which requires Linux with PID namespaces. {@code .ci/outside standby}
 * additionally tests addresses and network faults.
 */
@Tag("full")
class CandidateTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(2);

    @TempDir
    Path folder;

    private final Map<Candidate, FutureTask<Boolean>> candidates = new HashMap<>();
    private Endpoint node;

    @BeforeEach
    void connect() {
        node = Fixture.endpoint(consort.group("a"));
    }

    @AfterEach
    void leave() throws Exception {
        candidates.keySet().forEach(Candidate::leave);
        for (FutureTask<Boolean> task : candidates.values()) {
            task.get();
        }
    }

    /**
     * Writes the row of a service that has run before and was released, so that no test has to wait for a lease to
     * expire.
     */
    private void released(String unfenced) {
        String row = StandbyTable.text(Map.of(
                "leaseMillis",
                "6000",
                "running",
                unfenced,
                "timeline",
                Long.toHexString(consort.group("a").view().timeline())));
        Fixture.run(node, "db create objects.standby");
        Fixture.run(node, "db put objects.standby holder/web " + row);
    }

    private void start(String name, String script, String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("web", "--name", name, "--", "sh", "-c", inFolder(script)));
        Candidate candidate = new Candidate(node, Fixture.line(words.toArray(String[]::new)));
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            candidate.compete();
            return true;
        });
        candidates.put(candidate, task);
        Daemons.start(task, name);
    }

    private void makeDurable() {
        Fixture.run(node, "stack set quorum storage=durable");
    }

    private String inFolder(String script) {
        return "cd '" + folder + "'; " + script;
    }

    private void awaitListed(String pattern) throws Exception {
        Await.until(
                pattern,
                () -> Fixture.run(node, "standby list").matches(".*" + pattern + ".*"),
                () -> Fixture.run(node, "standby list"));
    }

    @Test
    void moving_a_service_to_another_node_lets_the_old_daemon_exit_before_the_new_one_starts() throws Exception {
        released("");
        start(
                "a",
                "(trap 'sleep 0.7; echo a >>log; exit' TERM; touch a; sleep 600); true",
                "--stop-timeout=1m",
                "--check",
                inFolder("test -e a"));
        awaitListed("active a");
        start("b", "echo $CONSORT_TOKEN >>log; touch b; sleep 600", "--check", inFolder("test -e b"));
        awaitListed("active a - \\d+ b");
        String inventory = Fixture.run(node, "inventory standby");
        assertTrue(inventory.matches(".*web .*active.*"), inventory);

        String token = Fixture.run(node, "standby move web").replaceFirst(".* active b - ", "");

        assertEquals(List.of("a", token), Files.readAllLines(folder.resolve("log")));
    }

    @Test
    void stopping_a_node_stops_its_daemon_gracefully_and_hands_over_without_fencing() throws Exception {
        makeDurable();
        released("");
        start(
                "a",
                "trap 'sleep 0.7; echo saved >>log; exit' TERM; touch a; sleep 600 & wait",
                "--check",
                inFolder("test -e a"));
        awaitListed("active a");
        Endpoint stopping = node;
        node = Fixture.endpoint(consort.group("b"));
        start(
                "b",
                "echo started >>log; touch b; sleep 600",
                "--check",
                inFolder("test -e b"),
                "--fence",
                inFolder("echo fenced >>log"));
        awaitListed("active a - \\d+ b");
        StandbyHandOver handOver = new StandbyHandOver();
        handOver.addGroup(new OpenGroup(consort.group("a")));

        assertEquals(Optional.of("standby services: web"), handOver.apply(Duration.ofMinutes(1)));
        Await.until(
                "it is handed over", () -> handOver.apply(Duration.ofMinutes(1)).isEmpty());

        assertEquals("saved", Files.readAllLines(folder.resolve("log")).get(0));
        awaitListed("active b - \\d+ -");
        assertEquals(List.of("saved", "started"), Files.readAllLines(folder.resolve("log")));
        node = stopping;
        new StandbyHandOver().addGroup(new OpenGroup(consort.group("a")));
        awaitListed("active b - \\d+ a");
    }

    @Test
    void sighup_is_forwarded_only_to_the_main_process_of_the_daemon() throws Exception {
        released("");
        start(
                "a",
                "trap 'kill -0 $! && touch reloaded' HUP; sleep 600 & touch a; while :; do wait; done",
                "--check",
                inFolder("test -e a"));
        awaitListed("active a");

        candidates.keySet().forEach(candidate -> candidate.forward("HUP"));

        Await.until("it has reloaded", () -> Files.exists(folder.resolve("reloaded")));
    }

    @Test
    void leftover_child_processes_receive_sigterm_when_the_daemon_exits() throws Exception {
        released("");
        start(
                "a",
                "(trap 'touch saved; exit' TERM; touch a; sleep 600 & wait) & until [ -e a ]; do sleep 0.1; done; exit 7");

        awaitListed("down.* a=the daemon exited with code 7");

        assertTrue(Files.exists(folder.resolve("saved")));
    }

    @Test
    void health_check_reports_a_lost_network_link_only_after_the_check_timeout() throws Exception {
        HealthCheck patient =
                new HealthCheck(StandbySettings.of(Fixture.line("web", "--check-timeout=1h", "true")), Map.of());
        HealthCheck strict =
                new HealthCheck(StandbySettings.of(Fixture.line("web", "--check-timeout=50ms", "true")), Map.of());

        Await.until("one gives up", () -> strict.poll(false).isPresent());

        assertEquals(Optional.empty(), patient.poll(false));
    }

    /**
     * This is a short version of the test. {@code .ci/outside standby} runs as many renewals as a whole day would have.
     */
    @Test
    void guard_memory_does_not_grow_with_the_number_of_lease_renewals() throws Exception {
        Guard guard = guard();
        Path pages =
                Path.of("/proc/" + startDaemon(guard).parent().orElseThrow().pid() + "/statm");
        List<Integer> sizes = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            for (int renewal = 0; renewal < 1500; renewal++) {
                assertEquals(Optional.empty(), guard.extend(Uptime.millis() + 120_000 + renewal % 2));
            }
            sizes.add(Integer.valueOf(Files.readString(pages).split(" ", -1)[1]));
        }

        assertTrue(guard.close());
        assertTrue(sizes.get(1) - sizes.get(0) < 25, "resident pages: " + sizes);
    }

    @Test
    void a_daemon_that_exits_is_restarted_after_a_backoff() throws Exception {
        released("");
        start("a", "mkdir once 2>/dev/null && exit 7; touch a; sleep 600", "--check", inFolder("test -e a"));

        awaitListed("down.* a=the daemon exited with code 7");
        awaitListed("active a");
    }

    @Test
    void daemon_that_detaches_is_killed_with_advice_to_stay_in_the_foreground() throws Exception {
        released("");
        start("a", "mkdir once 2>/dev/null && setsid -f sleep 601; true");

        awaitListed("down.* must stay in the foreground");
        assertEquals(Optional.empty(), child());
    }

    @Test
    void a_daemon_whose_health_check_fails_is_killed_even_if_it_ignores_sigterm() throws Exception {
        released("");
        start("a", "trap '' TERM; sleep 600", "--check=false", "--start-timeout=1ms", "--stop-timeout=100ms");

        awaitListed("down.* a=the check exited with code 1");
    }

    @Test
    void fence_is_refused_in_a_group_in_memory() {
        CommandException refusal = assertThrows(CommandException.class, () -> start("a", "true", "--fence=true"));

        assertTrue(String.valueOf(refusal.getMessage()).contains("storage=durable"), refusal::toString);
    }

    @Test
    void no_daemon_starts_until_a_fence_command_against_the_previous_holder_has_succeeded() throws Exception {
        makeDurable();
        released("old");
        start("a", "touch a", "--fence=sleep 600", "--start-timeout=1ms");
        awaitListed("a=the fence timed out");
        start("b", "sleep 600", "--fence", inFolder("echo $CONSORT_PREVIOUS >>log"));
        awaitListed("active b");

        assertEquals(List.of("old"), Files.readAllLines(folder.resolve("log")));
        assertFalse(Files.exists(folder.resolve("a")));
    }

    @Test
    void aborted_fence_command_leaves_no_process_behind() throws Exception {
        Path pid = folder.resolve("pid");
        ShellCommand fence =
                new ShellCommand(inFolder("(sleep 600 2>&- & echo $! >new); mv new pid; sleep 600"), Map.of(), 1);
        Await.until("the orphan runs", () -> Files.exists(pid));
        ProcessHandle orphan =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();

        fence.close();

        // Check the command instead of isAlive(), because a zombie counts as alive but has no command.
        Await.until("the orphan is dead", () -> orphan.info().command().isEmpty());
    }

    /** Starts a daemon with a child that leaves its session, and returns that child. */
    private static ProcessHandle startDaemon(Guard guard) {
        assertEquals(Optional.empty(), guard.extend(Uptime.millis() + 120_000));
        Await.until("the child runs", () -> child().isPresent());
        return child().orElseThrow();
    }

    private static Optional<ProcessHandle> child() {
        return ProcessHandle.current()
                .descendants()
                .filter(each -> each.info().commandLine().orElse("").endsWith("/sleep 601"))
                .findFirst();
    }

    private static Guard guard() throws Exception {
        return Guard.Launcher.probe(
                        StandbySettings.of(Fixture.line("web", "--", "sh", "-c", "setsid -f sleep 601; sleep 600")))
                .start(Map.of());
    }

    @Test
    void guard_process_kills_all_processes_of_the_daemon_at_the_lease_deadline() throws Exception {
        Guard guard = guard();
        ProcessHandle child = startDaemon(guard);

        guard.extend(Uptime.millis() + 300);

        Await.until("the child is dead", () -> !child.isAlive());
        assertTrue(guard.close());
    }

    @Test
    void frozen_guard_is_killed_and_does_not_confirm_that_the_daemon_has_stopped() throws Exception {
        Guard guard = guard();
        ProcessHandle child = startDaemon(guard);
        Program.of("sh", "-c", "kill -STOP " + child.parent().orElseThrow().pid())
                .run()
                .expect(0);

        assertEquals(Optional.of("the guard has ended"), guard.extend(Uptime.millis()));
        assertFalse(guard.close());
        Await.until("the child is dead", () -> !child.isAlive());
    }
}
