package org.consort.scheduler.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real processes, both without namespaces and, if this machine supports them, in namespaces. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class CommandProcessTest {

    private static final Await AWAIT = Await.real(60_000);
    private static final Containment.Launcher PLAIN = new Containment.Launcher(List.of(), "", List.of());

    /** A command that is hard to kill: it ignores SIGTERM, clears its environment, and leaves its process group. */
    private static final String STUBBORN = "env -i bash -c 'trap \"\" TERM; set -m; sleep 1002 & echo up; wait'";

    @TempDir
    private Path folder;

    private Containment.Launcher contained;
    private int commands;

    @BeforeEach
    void probe() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "outside the home");
        Files.writeString(Files.createDirectory(folder.resolve("home")).resolve("token"), "in the home");
        Containment containment =
                new Containment(folder, () -> Set.of(folder.resolve("home"), secret, folder.resolve("none")));
        containment.allowUncontained(true);
        contained = containment.launcher();
    }

    @Test
    void without_namespaces_a_command_runs_only_if_that_is_allowed() throws Exception {
        Containment containment = new Containment(folder, Set::of, List.of("false"));

        assertThrows(IOException.class, containment::launcher);
        assertThrows(IOException.class, () -> containment.obstacle(JobSpec.of("true")));
        assertTrue(containment.refusal().orElseThrow().contains("uncontained = true"));

        containment.allowUncontained(true);
        assertEquals(
                OptionalInt.of(0),
                end(start(JobSpec.of("true"), containment.launcher())).exitCode());
        assertEquals(Optional.empty(), containment.refusal());
        assertTrue(containment.limitation().isPresent());
    }

    @Test
    void script_with_windows_line_endings_is_named_as_the_cause() throws Exception {
        assertTrue(Files.writeString(folder.resolve("run"), "#!/bin/sh\r\necho hello\r\n")
                .toFile()
                .setExecutable(true));
        Files.writeString(folder.resolve("run.sh"), "echo hello\r\n");
        Files.writeString(folder.resolve("clean.sh"), "exit 1\n");

        for (JobSpec spec :
                List.of(JobSpec.of("./run"), JobSpec.shell("true; ./run now"), JobSpec.of("sh", "run.sh"))) {
            String why = end(start(spec.directory(folder.toString()), PLAIN)).why();
            assertTrue(why.matches("the script '.*run.*' has Windows line endings.*"), why);
        }
        for (JobSpec spec : List.of(JobSpec.of("cat", "run"), JobSpec.of("sh", "clean.sh"))) {
            assertEquals(
                    "", end(start(spec.directory(folder.toString()), PLAIN)).why());
        }
    }

    private Containment.Launcher launcher(boolean hasNamespaces) {
        assumeTrue(!hasNamespaces || contained.hasNamespaces(), contained.failure());
        return hasNamespaces ? contained : PLAIN;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void command_gets_its_directory_and_environment_and_reports_exit_code_and_merged_output(boolean hasNamespaces)
            throws Exception {
        JobSpec spec = JobSpec.shell("pwd; echo \"$COLOUR\" $CONSORT_JOB $CONSORT_ATTEMPT $CONSORT_TOKEN >&2; exit 7")
                .id("paint")
                .directory(folder.toRealPath().toString())
                .environment("COLOUR", "red  'blue'");

        ExitStatus status = end(start(spec, launcher(hasNamespaces)));

        assertEquals(OptionalInt.of(7), status.exitCode());
        assertEquals(
                folder.toRealPath() + "\nred  'blue' paint 1 42\n",
                status.output().text());
    }

    @Test
    void a_command_sees_its_own_directory_but_no_secret_and_no_other_process() throws Exception {
        String line =
                "pwd; touch own; umount $1/home $1/secret; cat $1/secret $1/home/token /proc/1/root$1/home/token /proc/1/cwd/../../../token;"
                        + " ls $1/home /../..$1/home; grep -l jav[a] /proc/*/comm; rm -rf $1/home/*; true";

        String output = end(start(
                        JobSpec.of("sh", "-c", "exec 2>/dev/null; " + line, "-", folder.toString()), launcher(true)))
                .output()
                .text();

        assertEquals(
                List.of("/job"),
                output.lines()
                        .filter(each -> !each.isEmpty() && !each.endsWith(":"))
                        .toList());
        assertTrue(Files.exists(folder.resolve("home/1/job/own")));
        assertTrue(Files.exists(folder.resolve("home/token")));
    }

    @Test
    void command_arguments_are_not_interpreted_by_a_shell() throws Exception {
        assertEquals(
                "$HOME * '\n",
                run(JobSpec.of("echo", "$HOME", "*", "'")).output().text());
    }

    @Test
    void only_the_end_of_the_output_is_kept_but_all_bytes_are_counted() throws Exception {
        ExitStatus status = run(JobSpec.shell("seq 100000").limits(JobLimits.NONE.output(14)));

        assertEquals("\n99999\n100000\n", status.output().text());
        assertEquals(588895, status.output().total());
    }

    @Test
    void missing_program_gives_exit_code_127_but_missing_directory_fails_the_start() throws Exception {
        ExitStatus status = run(JobSpec.of("no-such-command"));

        assertEquals(OptionalInt.of(127), status.exitCode());
        assertTrue(
                status.output().text().contains("no-such-command"),
                status.output().text());
        String why = assertThrows(
                        IOException.class,
                        () -> run(JobSpec.of("true")
                                .directory("/no/such/directory")
                                .limits(JobLimits.NONE.output(0))))
                .getMessage();
        assertTrue(why.contains("/no/such/directory"), why);
    }

    @Test
    void memory_and_cpu_limits_are_enforced() throws Exception {
        ExitStatus hungry = run(JobSpec.shell("head -c 200000000 /dev/zero | tail -c 150000000 | wc -c")
                .limits(JobLimits.NONE.memory(50 << 20)));
        ExitStatus busy = run(JobSpec.shell("while :; do :; done").limits(JobLimits.NONE.cpu(Duration.ofSeconds(1))));

        assertEquals("0\n", hungry.output().text().replaceAll("(?m)^tail: .*\n", ""));
        assertTrue(busy.exitCode().orElseThrow() > 128, "ended by a signal: " + busy);
    }

    @Test
    void time_limit_kills_a_command_even_if_it_has_cleared_its_environment() throws Exception {
        ExitStatus status =
                run(JobSpec.of("env", "-i", "sleep", "1002").limits(JobLimits.NONE.time(Duration.ofMillis(200))));

        assertEquals(new ExitStatus(OptionalInt.empty(), "killed at its time limit of 0.2 s", status.output()), status);
        assertFalse(isAnyRunning());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void process_that_ignores_sigterm_is_killed(boolean hasNamespaces) throws Exception {
        CommandProcess run =
                startUp(JobSpec.shell((hasNamespaces ? "setsid " : "") + STUBBORN), launcher(hasNamespaces));

        run.end("enough", Duration.ofMillis(200));

        assertEquals("enough", end(run).why());
        assertFalse(isAnyRunning());
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 0", "kill 0", "kill -KILL 0"})
    void background_processes_are_killed_when_the_command_ends(String last) throws Exception {
        for (Containment.Launcher launcher : List.of(contained, PLAIN)) {
            ExitStatus status = end(start(JobSpec.shell("(" + STUBBORN + " &) | head -n 1; " + last), launcher));

            assertEquals("up\n", status.output().text());
            assertFalse(isAnyRunning());
        }
    }

    @Test
    void without_namespaces_a_command_can_be_terminated_even_after_it_has_killed_its_guard_process() throws Exception {
        CommandProcess run =
                startUp(JobSpec.shell("kill -KILL $(cut -d' ' -f6 /proc/$$/stat); echo up; exec sleep 1002"), PLAIN);

        run.end("enough", Duration.ZERO);

        end(run);
        assertFalse(isAnyRunning());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void child_process_can_finish_its_sigterm_handler_after_its_parent_script_has_exited(boolean hasNamespaces)
            throws Exception {
        CommandProcess run = startUp(
                JobSpec.shell("sh -c 'trap \"sleep 0.2; echo bye; exit\" TERM; echo up; sleep 1002 & wait'; true"),
                launcher(hasNamespaces));

        run.end("enough", Duration.ofMinutes(1));

        assertEquals("up\nbye\n", end(run).output().text());
        assertTrue(run.wasGentle());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pausing_a_command_fails_while_its_checkpoint_file_is_open_and_otherwise_stops_its_writes(boolean hasNamespaces)
            throws Exception {
        String line =
                "exec 3>restart; echo up; until [ -e close ]; do sleep 0.02; done; exec 3>&-; while :; do echo >>log; done";
        CommandProcess run = startUp(JobSpec.shell(line).checkpoint("restart", 1), launcher(hasNamespaces));
        File log = folder.resolve("home/1/job/log").toFile();
        assertEquals(Optional.of(Path.of("restart")), run.openCheckpoint());
        assertFalse(run.pause());
        run.resume();
        Files.createFile(folder.resolve("home/1/job/close"));
        AWAIT.until("it writes", log::exists);

        assertTrue(run.pause());
        long bytes = log.length();
        run(JobSpec.of("true"));
        assertEquals(bytes, log.length());

        run.resume();
        AWAIT.until("it continues", () -> log.length() > bytes);
        run.end("enough", Duration.ZERO);
        end(run);
    }

    private ExitStatus run(JobSpec spec) throws Exception {
        return end(start(spec, contained));
    }

    private static ExitStatus end(CommandProcess run) throws Exception {
        return run.ended().get(1, TimeUnit.MINUTES);
    }

    private CommandProcess startUp(JobSpec spec, Containment.Launcher launcher) throws IOException {
        CommandProcess run = start(spec, launcher);
        AWAIT.until("it is up", () -> run.output().text().equals("up\n"));
        return run;
    }

    private CommandProcess start(JobSpec spec, Containment.Launcher launcher) throws IOException {
        Path attempt = folder.resolve("home/" + ++commands);
        Job job = new Job(
                spec,
                41,
                Job.State.RUNNING,
                Optional.of(new Job.Attempt(1, new MemberId("a", 1), 42, Instant.EPOCH, false, Map.of(), false)),
                Instant.EPOCH,
                Optional.empty(),
                OptionalInt.empty(),
                "",
                List.of());
        Path directory = Files.createDirectories(attempt.resolve("job"));
        return CommandProcess.start(
                job, new Invocation(spec.command(), Map.of(), directory, attempt.resolve("scratch")), launcher);
    }

    /**
     * Returns true if a test's {@code sleep} process is still running. Zombies do not count, because they have no
     * command line.
     */
    private static boolean isAnyRunning() {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").endsWith("/sleep 1002"));
    }
}
