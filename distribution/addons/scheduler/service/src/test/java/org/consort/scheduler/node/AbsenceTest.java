package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.OutcomeUnknownException;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.junit.ConsortExtension;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.consort.scheduler.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens when a member with a running job is partitioned from its group and excluded. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
@Tag("full")
class AbsenceTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    @TempDir
    private Path folder;

    private final Map<String, GroupScheduler> schedulers = new TreeMap<>();

    /** Opens the schedulers, with one slot each at members a and b. Returns the scheduler of c, which has no slot. */
    private Scheduler open(Duration absence) throws IOException {
        open("a", 1, absence);
        open("b", 1, absence);
        return open("c", 0, absence);
    }

    private Scheduler open(String name, int slots, Duration absence) throws IOException {
        Capacity capacity = new Capacity(slots, true, true, 50, 0, 0, absence);
        schedulers.put(name, new GroupScheduler(consort.group(name), folder.resolve(name), Set::of, capacity));
        return schedulers.get(name).api();
    }

    @AfterEach
    void close() {
        schedulers.values().forEach(GroupScheduler::abort);
    }

    private String waitForGo() {
        return "echo up >>" + folder + "/runs; until [ -e " + folder + "/go ]; do sleep 0.05; done";
    }

    private void exclude(String member) {
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));
        consort.cut(member);
        AWAIT.until(
                "it is excluded", () -> consort.group("c").view().member(member).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void job_keeps_running_if_its_member_is_excluded_only_briefly(int ranks) throws Exception {
        Scheduler scheduler = open(Duration.ofMinutes(1));
        String line =
                ranks == 1 ? waitForGo() : "consort-rsh $(sed -n '2s/ .*//p' $CONSORT_HOSTFILE) '" + waitForGo() + "'";
        get(scheduler.submit(JobSpec.shell(line).id("long").ranks(ranks)));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));
        String first = get(scheduler.job("long"))
                .orElseThrow()
                .attempt()
                .orElseThrow()
                .member()
                .name();
        String member = ranks == 1 ? first : first.equals("a") ? "b" : "a";
        exclude(member);

        consort.heal();
        AWAIT.until("it is back", () -> consort.group("c").view().member(member).isPresent());
        Files.createFile(folder.resolve("go"));

        assertEquals(SUCCEEDED, get(scheduler.finished("long")).state());
        assertEquals(List.of("up"), Files.readAllLines(folder.resolve("runs")));
    }

    @Test
    void job_whose_start_request_has_an_unknown_outcome_runs_once_and_loses_no_attempt() throws Exception {
        AtomicBoolean isLost = new AtomicBoolean();
        Database database = consort.group("a").get(Database.class);
        Database forgetful = proxy(ExtendedDatabase.class, (self, method, arguments) -> {
            Object result = method.invoke(database, arguments);
            boolean loses = method.getName().equals("submit")
                    && arguments[0].toString().contains(JobTable.JOBS)
                    && !isLost.getAndSet(true);
            return loses
                    ? ((CompletableFuture<?>) result)
                            .thenCompose(done -> CompletableFuture.failedFuture(new OutcomeUnknownException("cut off")))
                    : result;
        });
        Group group = proxy(
                Group.class,
                (self, method, arguments) -> method.getName().equals("get") && arguments[0] == Database.class
                        ? forgetful
                        : method.getName().equals("nonBlocking") ? self : method.invoke(consort.group("a"), arguments));
        schedulers.put("a", new GroupScheduler(group, folder.resolve("a"), Set::of, TestMembers.slots(1)));
        Scheduler scheduler = open("c", 0, Duration.ofHours(1));

        get(scheduler.submit(JobSpec.shell("echo up >>" + folder + "/runs").id("once")));

        Job job = get(scheduler.finished("once"));
        assertEquals(
                List.of(true, SUCCEEDED, 1),
                List.of(isLost.get(), job.state(), job.attempt().orElseThrow().number()));
        assertEquals(List.of("up"), Files.readAllLines(folder.resolve("runs")));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void result_of_a_job_that_ends_while_its_member_is_excluded_is_recorded_after_a_scheduler_restart()
            throws Exception {
        Scheduler scheduler = open(Duration.ofHours(1));
        get(scheduler.submit(
                JobSpec.shell(waitForGo() + "; echo 42 | tee answer").id("long").at(JobTarget.member("a"))));
        exclude("a");
        Files.createFile(folder.resolve("go"));
        AWAIT.until(
                "it is packed",
                () -> folder.resolve("a/checkpoints-" + consort.group("a").name())
                                .toFile()
                                .list((in, name) -> name.endsWith(".tar"))
                                .length
                        > 0);
        schedulers.get("a").close();

        consort.heal();
        schedulers.put("a", new GroupScheduler(consort.group("a"), folder.resolve("a"), Set::of, TestMembers.slots(0)));

        Job job = get(scheduler.finished("long"));
        assertEquals(List.of(SUCCEEDED, 1), List.of(job.state(), job.archives().size()));
        assertEquals("42\n", get(scheduler.output("long")).orElseThrow().text());
    }

    @Tag("full")
    @Test
    void stopping_a_member_while_the_group_is_blocked_uses_no_job_attempt_even_if_it_returns_late() throws Exception {
        open(Duration.ofHours(1));
        schedulers.get("a").resize(TestMembers.slots(2));
        String line = "cat restart 2>/dev/null && exit; trap 'echo saved >restart; exit' TERM; " + waitForGo();
        JobSpec spec = JobSpec.shell(line).checkpoint("restart", 2).at(JobTarget.member("a"));
        get(schedulers.get("c").api().submit(spec.id("once").attempts(1)));
        get(schedulers.get("c").api().submit(spec.id("twice").attempts(2)));
        AWAIT.until("both run", () -> folder.resolve("runs").toFile().length() == "up\nup\n".length());
        List.of("b", "c").forEach(name -> schedulers.get(name).close());
        exclude("a");
        consort.awaitState("a", Group.State.BLOCKED);
        AWAIT.until(
                "it has handed over",
                () -> schedulers.get("a").handOver(Duration.ofMinutes(1)).isEmpty());
        schedulers.get("a").close();

        open("b", 0, Duration.ofMillis(100));
        Scheduler scheduler = open("c", 0, Duration.ofMillis(100));
        AWAIT.until("one is queued", () -> job("twice").state() == QUEUED);
        assertEquals(
                "waits for the scheduler of a: start it, or cancel the job",
                job("once").detail());
        consort.heal();
        open("a", 1, Duration.ofHours(1));

        for (String id : List.of("once", "twice")) {
            Job job = get(scheduler.finished(id));
            assertEquals(
                    List.of(SUCCEEDED, 1),
                    List.of(job.state(), job.attempt().orElseThrow().number()));
            assertEquals("saved\n", get(scheduler.output(id)).orElseThrow().text());
        }
    }

    @Test
    void job_marked_as_lost_gets_its_result_files_when_its_member_rejoins() throws Exception {
        Scheduler scheduler = open(Duration.ofMillis(100));
        schedulers.get("a").resize(new Capacity(1, true, true, 50, 0, 0, Duration.ofHours(1)));
        get(scheduler.submit(
                JobSpec.shell("echo 42 >answer; " + waitForGo()).id("long").at(JobTarget.member("a"))));
        exclude("a");
        assertEquals(LOST, get(scheduler.finished("long")).state());

        consort.heal();

        AWAIT.until("it has a result", () -> job("long").archives().size() == 1);
        assertEquals(
                "member a left the group during attempt 1; since then, its member has reported its files",
                job("long").detail());
        get(scheduler.fetch("long", job("long").archives().get(0).sha256(), OutputStream.nullOutputStream()));
    }

    @Test
    @Tag("full")
    void parallel_job_resumes_from_a_checkpoint_after_one_of_its_members_stops_in_a_blocked_group() throws Exception {
        consort.start("d");
        consort.awaitView("a", "b", "c", "d");
        Scheduler scheduler = open(Duration.ofHours(1));
        String line = "cat restart 2>/dev/null && exit; trap 'echo saved >restart; exit' TERM; "
                + "consort-rsh $(sed -n '2s/ .*//p' $CONSORT_HOSTFILE) '" + waitForGo() + "' & wait";
        get(scheduler.submit(
                JobSpec.shell(line).id("long").ranks(2).checkpoint("restart", 2).attempts(1)));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));
        String second = job("long").attempt().orElseThrow().member().name().equals("a") ? "b" : "a";
        consort.cut("a", "b");
        consort.awaitState(second, Group.State.BLOCKED);

        AWAIT.until(
                "it has handed over",
                () -> schedulers.get(second).handOver(Duration.ofMinutes(1)).isEmpty());
        schedulers.get(second).close();
        consort.heal();
        open(second, 1, Duration.ofHours(1));

        assertEquals(SUCCEEDED, get(scheduler.finished("long")).state());
        assertEquals("saved\n", get(scheduler.output("long")).orElseThrow().text());
    }

    private Job job(String id) {
        return get(schedulers.get("c").api().job(id)).orElseThrow();
    }

    @Test
    void member_crash_that_no_running_scheduler_witnessed_requeues_the_job_without_using_an_attempt() throws Exception {
        Scheduler scheduler = open(Duration.ofHours(1));
        get(scheduler.submit(JobSpec.shell(waitForGo()).id("long").attempts(2).at(JobTarget.member("a"))));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));
        List.of("b", "c").forEach(name -> schedulers.get(name).close());
        consort.kill("a");
        consort.awaitView("b", "c");

        open("c", 0, Duration.ofMillis(100));

        AWAIT.until("it is queued", () -> job("long").state() == QUEUED);
        assertEquals(0, JobLifecycle.usedAttempts(job("long")));
    }

    @Test
    void job_of_a_crashed_member_is_marked_as_lost_without_waiting_for_the_absence_timeout() throws Exception {
        Scheduler scheduler = open(Duration.ofHours(1));
        get(scheduler.submit(JobSpec.shell(waitForGo()).id("long").at(JobTarget.member("a"))));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));

        consort.kill("a");

        assertEquals(LOST, get(scheduler.finished("long")).state());
    }

    @Test
    void after_a_long_exclusion_the_job_restarts_elsewhere_and_the_old_attempt_is_killed_without_sigterm()
            throws Exception {
        Scheduler scheduler = open(Duration.ofMillis(500));
        String line = "[ $CONSORT_ATTEMPT = 2 ] && exit; trap 'touch " + folder + "/stale' TERM; " + waitForGo();
        get(scheduler.submit(JobSpec.shell(line).id("long").attempts(2)));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));
        String member = get(scheduler.job("long"))
                .orElseThrow()
                .attempt()
                .orElseThrow()
                .member()
                .name();

        exclude(member);

        assertEquals(SUCCEEDED, get(scheduler.finished("long")).state());
        consort.heal();
        AWAIT.until(
                "it is killed",
                () -> ProcessHandle.current()
                        .descendants()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(folder + "/go")));
        assertFalse(Files.exists(folder.resolve("stale")));
    }
}
