package org.consort.scheduler.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.process.CommandProcess.Invocation;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs real processes. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs need setsid and /proc")
class CommandProcessTest {

    private static final int TIMEOUT_SECONDS = 60;

    /** Reports its pid, then runs longer than any test and ignores SIGTERM. */
    private static final String STUBBORN = "trap \"\" TERM; echo $$ > %s; while :; do sleep 1; done";

    @TempDir
    private Path folder;

    @Test
    void a_command_has_its_directory_its_environment_its_exit_code_and_one_output() throws Exception {
        ExitStatus status =
                run(JobSpec.shell("pwd; echo $COLOUR $CONSORT_JOB $CONSORT_ATTEMPT $CONSORT_TOKEN >&2; exit 7")
                        .id("paint")
                        .directory(folder.toRealPath().toString())
                        .environment("COLOUR", "red  blue"));

        assertEquals(OptionalInt.of(7), status.exitCode());
        assertEquals(
                folder.toRealPath() + "\nred blue paint 1 42\n", status.output().text());
    }

    @Test
    void no_shell_looks_at_the_words_of_a_command() throws Exception {
        assertEquals(
                "$HOME * '\n",
                run(JobSpec.of("echo", "$HOME", "*", "'")).output().text());
    }

    @Test
    void the_end_of_the_output_is_kept_and_the_rest_is_counted() throws Exception {
        ExitStatus status = run(JobSpec.shell("seq 100000").limits(JobLimits.NONE.output(14)));

        assertEquals("99999\n100000\n".substring(0, 13), status.output().text().substring(1));
        assertEquals(588895, status.output().total());
    }

    @Test
    void a_command_that_is_not_there_fails_with_the_words_for_it() throws Exception {
        ExitStatus status = run(JobSpec.of("no-such-command"));

        assertEquals(OptionalInt.of(127), status.exitCode());
        assertTrue(
                status.output().text().contains("no-such-command"),
                status.output().text());
        assertThrows(IOException.class, () -> run(JobSpec.of("true").directory("/no/such/directory")));
    }

    @Test
    void limits_hold_and_one_that_cannot_be_set_is_told() throws Exception {
        ExitStatus hungry = run(JobSpec.shell("head -c 200000000 /dev/zero | tail -c 150000000 | wc -c")
                .limits(JobLimits.NONE.memory(50 << 20)));
        ExitStatus busy = run(JobSpec.shell("while :; do :; done").limits(JobLimits.NONE.cpu(Duration.ofSeconds(1))));

        assertEquals("0\n", hungry.output().text().replaceAll("(?m)^tail: .*\n", ""));
        assertTrue(busy.exitCode().orElseThrow() > 128, "ended by a signal: " + busy);
    }

    @Test
    @Tag("full")
    void a_limit_that_the_machine_does_not_allow_is_not_ignored() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -v 100000; exec \"$@\"", "confined"));
        if (System.getProperty("user.name").equals("root")) {
            // Root is exempt from the limits.
            command.addAll(0, List.of("setpriv", "--reuid=65534", "--clear-groups"));
        }
        JobSpec spec = JobSpec.of("echo", "ran").limits(JobLimits.NONE.memory(200 << 20));
        command.addAll(CommandProcess.commandOf(spec, new Invocation(spec.command(), Map.of())));

        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(125, process.waitFor(), said);
        assertTrue(said.contains("ulimit"), said);
    }

    @Test
    @Tag("full")
    void at_the_time_limit_all_that_it_has_started_is_ended() throws Exception {
        Path child = folder.resolve("child");
        ExitStatus status = run(JobSpec.shell("setsid sh -c '" + STUBBORN.formatted(child) + "' & wait")
                .limits(JobLimits.NONE.time(Duration.ofSeconds(2))));

        assertEquals(OptionalInt.empty(), status.exitCode());
        assertTrue(status.why().contains("time limit of 2.0 s"), status.why());
        assertFalse(isAlive(child));
    }

    @Test
    void what_it_leaves_in_the_background_goes_with_it() throws Exception {
        Path child = folder.resolve("child");
        ExitStatus status = run(JobSpec.shell("sh -c '" + STUBBORN.formatted(child) + "' & until [ -s " + child
                + " ]; do sleep 0.1; done; echo done"));

        assertEquals(OptionalInt.of(0), status.exitCode());
        assertEquals("done\n", status.output().text());
        assertFalse(isAlive(child));
    }

    @Test
    void one_that_is_ended_may_say_good_bye() throws Exception {
        Path ready = folder.resolve("ready");
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        CommandProcess run = begin(
                job(JobSpec.shell(
                        "trap 'echo bye; exit 3' TERM; echo $$ > " + ready + "; while :; do sleep 0.1; done")),
                tree(),
                ended);
        await(ready);

        run.end("enough");

        ExitStatus status = ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertEquals("enough", status.why());
        assertTrue(status.output().text().endsWith("bye\n"), status.output().text());
    }

    @Test
    void the_reaper_ends_a_process_tree_whose_root_died_and_leaves_others_alone() throws Exception {
        Path orphan = folder.resolve("orphan");
        Path stranger = folder.resolve("stranger");
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        OrphanReaper reaper = tree().startReaper();
        OrphanReaper relieved = tree().startReaper();
        begin(job(JobSpec.shell(STUBBORN.formatted(orphan))), tree().of("job"), ended);
        CommandProcess other = begin(
                job(JobSpec.shell("echo $$ > " + stranger + "; sleep 1000")),
                new ProcessTree(folder + "/b//"),
                new CompletableFuture<>());
        await(orphan);
        await(stranger);

        relieved.close();
        assertEquals(0, relieved.process().waitFor());
        assertTrue(isAlive(orphan));
        // The operating system does this when a process dies.
        reaper.process().getOutputStream().close();

        ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertFalse(isAlive(orphan));
        assertTrue(isAlive(stranger));
        other.end("test over");
    }

    private ExitStatus run(JobSpec spec) throws Exception {
        CompletableFuture<ExitStatus> ended = new CompletableFuture<>();
        begin(job(spec), tree().of(spec.id()), ended);
        return ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static CommandProcess begin(Job job, ProcessTree tree, CompletableFuture<ExitStatus> ended)
            throws IOException {
        return CommandProcess.begin(job, new Invocation(job.spec().command(), Map.of()), tree, ended);
    }

    private ProcessTree tree() {
        return new ProcessTree(folder + "//");
    }

    private static Job job(JobSpec spec) {
        return new Job(
                spec,
                41,
                Job.State.RUNNING,
                Optional.of(new Job.Attempt(1, new MemberId("a", 1), 42, Instant.EPOCH, false, Map.of())),
                Instant.EPOCH,
                Optional.empty(),
                OptionalInt.empty(),
                "",
                List.of());
    }

    private static void await(Path file) {
        Await.real(TIMEOUT_SECONDS * 1000L)
                .until(file + " is there", () -> file.toFile().length() > 0);
    }

    /** A zombie counts as dead: it only waits for its parent to collect the exit code. */
    private static boolean isAlive(Path pidFile) throws IOException {
        Path status = Path.of("/proc", Files.readString(pidFile).trim(), "status");
        try {
            return !Files.readString(status).contains("State:\tZ");
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
