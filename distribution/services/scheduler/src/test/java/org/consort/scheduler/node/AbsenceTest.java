package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.consort.junit.ConsortExtension;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.consort.scheduler.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a running job is cut off, and excluded. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class AbsenceTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    @TempDir
    private Path folder;

    private final Map<String, GroupScheduler> schedulers = new TreeMap<>();

    /** Members a and b have a slot. */
    private Scheduler open(Duration absence) throws IOException {
        for (String name : List.of("a", "b", "c")) {
            Capacity capacity = new Capacity(name.equals("c") ? 0 : 1, true, 50, 0, 0, absence);
            schedulers.put(name, new GroupScheduler(consort.group(name), folder.resolve(name), Set::of, capacity));
        }
        return schedulers.get("c").api();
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
    void an_attempt_outlasts_a_short_exclusion(int ranks) throws Exception {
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
    void a_job_that_ends_while_its_group_is_blocked_is_recorded_by_the_next_scheduler() throws Exception {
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

    @Test
    void nobody_waits_for_a_member_that_has_crashed() throws Exception {
        Scheduler scheduler = open(Duration.ofHours(1));
        get(scheduler.submit(JobSpec.shell(waitForGo()).id("long").at(JobTarget.member("a"))));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("runs")));

        consort.kill("a");

        assertEquals(LOST, get(scheduler.finished("long")).state());
    }

    @Test
    void after_a_long_one_the_job_continues_elsewhere_and_the_old_attempt_gets_no_sigterm() throws Exception {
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
