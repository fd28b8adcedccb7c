package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.CANCELLED;
import static org.consort.scheduler.Job.State.FAILED;
import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.consort.scheduler.node.TestMembers.slots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Outcome;
import org.consort.Recipient;
import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.node.OfferTable.Offer;
import org.consort.scheduler.node.OfferTable.Offers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests jobs with several ranks. Members a and b have two slots each. Only a is an operator, so a always runs the main
 * command of such a job.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
@Tag("full")
class RanksTest {

    @TempDir
    private Path folder;

    private TestMembers members;
    private Scheduler scheduler;

    @BeforeEach
    void open() throws Exception {
        members = new TestMembers(folder, "a", slots(2), slots(2), slots(0));
        scheduler = members.at(0);
    }

    @AfterEach
    void close() throws Exception {
        members.close();
    }

    @Test
    void job_command_can_start_processes_only_on_the_members_in_its_host_file() throws Exception {
        String line =
                "cat $CONSORT_HOSTFILE; consort-rsh c true; consort-rsh b 'echo $CONSORT_RANKS $(cat input); touch b; exit 7'";
        members.submit(
                0,
                JobSpec.shell(line).id("wide").ranks(4).attempts(2),
                Files.writeString(folder.resolve("input"), "is here too"));

        Job job = get(scheduler.finished("wide"));

        assertEquals(
                List.of(FAILED, 7, 1), List.of(job.state(), job.exitCode().orElse(0), JobLifecycle.usedAttempts(job)));
        assertEquals(
                List.of(
                        "localhost slots=2",
                        "b slots=2",
                        "consort-rsh: 'c' is not in $CONSORT_HOSTFILE",
                        "4 is here too"),
                get(scheduler.output("wide")).orElseThrow().text().lines().toList());
        assertFalse(
                Files.exists(members.fetch("wide", folder.resolve("result")).resolve("b")), "b has its own directory");
    }

    @Test
    void multi_rank_job_waits_for_all_its_slots_and_blocks_later_jobs_only_if_it_can_fit() {
        get(scheduler.submit(JobSpec.of("true").id("huge").ranks(5)));
        members.await(
                "huge",
                "does not fit",
                job -> job.detail().equals("needs 5 slots, but the members that may run it have 4"));
        get(scheduler.submit(JobSpec.of("sleep", "1000").id("first")));
        members.await("first", "runs", job -> job.state() == RUNNING);
        List<String> ids = List.of("wide", "also-wide", "small");
        for (String id : ids) {
            String line = "echo $CONSORT_JOB >> order; sleep 0.1; echo $CONSORT_JOB >> order";
            get(scheduler.submit(
                    JobSpec.shell(line).id(id).directory(folder.toString()).ranks(id.equals("small") ? 1 : 4)));
        }
        AWAIT.until(
                "three slots are reserved",
                () -> offers().all().stream()
                                .mapToInt(each -> each.offer().reserved())
                                .sum()
                        == 3);
        ids.forEach(
                id -> assertEquals(QUEUED, get(scheduler.job(id)).orElseThrow().state()));

        get(scheduler.cancel("first"));

        get(scheduler.finished("small"));
        assertEquals("wide wide also-wide also-wide small small", read("order").replace('\n', ' '));
    }

    @Test
    @Tag("full")
    void starting_a_job_or_offering_slots_is_rejected_as_a_conflict_if_based_on_outdated_slot_offers() {
        get(scheduler.submit(JobSpec.of("true").id("huge").ranks(5)));
        AWAIT.until("all have made an offer", () -> offers().all().size() == 3);
        Offers before = offers();
        JobTable table = members.table(0);
        VersionedJob queued = table.known("huge").orElseThrow();

        members.scheduler(1).resize(slots(1));
        AWAIT.until("b has changed its offer", () -> !offers().equals(before));
        Transaction.Builder start = before.ifUnchanged(Set.of(members.group(1).self()));
        assertTrue(get(table.replace(queued, queued.job(), Optional.empty(), start))
                .isRejected(DatabaseError.CONFLICT));

        get(scheduler.cancel("huge"));
        Optional<Offer> old = Optional.of(new Offer(2, 2, "huge", queued.revision()));
        assertTrue(get(table.offers().publish(before.members().get(0), Offer.none(2), old))
                .isRejected(DatabaseError.CONFLICT));
    }

    @Test
    @Tag("full")
    void attempt_ends_when_one_of_its_members_leaves_even_if_no_process_runs_there() {
        get(scheduler.submit(JobSpec.shell("! mkdir " + folder + "/once || sleep 1000")
                .id("wide")
                .ranks(4)
                .attempts(2)));
        AWAIT.until("it runs", () -> Files.exists(folder.resolve("once")));

        members.leave(1);

        assertRunsAgain("member b was stopped");
    }

    @Test
    void planned_stop_of_one_member_requeues_the_whole_job_without_using_an_attempt() throws Exception {
        ProcessHandle rank = startRankAtB();

        members.handOver(1, Duration.ofMinutes(1));

        assertFalse(rank.isAlive());
        assertRunsAgain("member b was stopped");
        assertEquals(1, JobLifecycle.usedAttempts(get(scheduler.job("wide")).orElseThrow()));
    }

    @Test
    @Tag("full")
    void at_a_planned_stop_remote_ranks_get_the_same_time_to_exit_as_the_main_command() {
        String rank = "trap 'sleep 6; touch saved; exit' TERM; touch up; sleep 1000 & wait";
        get(scheduler.submit(JobSpec.of("sh", "-c", "consort-rsh b \"$0\"", rank)
                .id("wide")
                .directory(folder.toString())
                .ranks(4)
                .attempts(2)));
        AWAIT.until("it runs at b", () -> Files.exists(folder.resolve("up")));

        members.handOver(0, Duration.ofMinutes(1));

        assertTrue(Files.exists(folder.resolve("saved")));
    }

    @Test
    void job_is_requeued_instead_of_failed_if_its_command_fails_because_a_member_was_lost() throws Exception {
        startRankAtB();

        members.scheduler(1).abort();

        assertRunsAgain("the ranks on member b were lost");
    }

    @Test
    @Tag("full")
    void remote_ranks_are_killed_when_the_member_with_the_main_command_leaves() {
        ProcessHandle rank = startRankAtB();

        members.leave(0);

        AWAIT.until("the rank has ended", () -> !rank.isAlive());
    }

    @Test
    void member_runs_remote_commands_only_for_an_operator_and_only_during_the_attempt() {
        ProcessHandle rank = startRankAtB();
        Job job = get(scheduler.job("wide")).orElseThrow();

        assertTrue(runs(job, 0, 1));
        assertFalse(runs(job, 2, 1), "c is no operator");
        assertFalse(runs(job, 0, 2), "c has no slot");
        get(scheduler.cancel("wide"));
        assertEquals(CANCELLED, get(scheduler.finished("wide")).state());
        assertFalse(rank.isAlive());
        AWAIT.until("b refuses", () -> !runs(job, 0, 1));
    }

    private boolean runs(Job job, int from, int at) {
        Recipient server = members.group(from)
                .subject(RemoteShellServer.SUBJECT)
                .to(members.group(at).self());
        return get(Outcome.of(server.ask(RemoteShellServer.run(job, 99, 0, "true"), Duration.ofMinutes(1))))
                .isDone();
    }

    private ProcessHandle startRankAtB() {
        String line = "! mkdir once || consort-rsh b 'exec sleep 1001'";
        get(scheduler.submit(JobSpec.shell(line)
                .id("wide")
                .directory(folder.toString())
                .ranks(4)
                .attempts(2)));
        AWAIT.until("it runs at b", () -> rank().isPresent());
        return rank().orElseThrow();
    }

    private static Optional<ProcessHandle> rank() {
        return ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().commandLine().orElse("").endsWith("/sleep 1001"))
                .findFirst();
    }

    private void assertRunsAgain(String why) {
        Job queued = members.await("wide", "has ended", job -> job.state() != RUNNING);
        assertTrue(queued.state() == QUEUED && queued.detail().startsWith(why), queued.toString());
        members.scheduler(2).resize(slots(2));
        Job job = get(scheduler.finished("wide"));
        assertEquals(SUCCEEDED, job.state());
        assertEquals(
                Map.of(members.group(0).self(), 2, members.group(2).self(), 2),
                job.attempt().orElseThrow().slots());
    }

    private Offers offers() {
        return members.table(0).offers().in(members.group(0).view());
    }

    private String read(String file) {
        try {
            return Files.readString(folder.resolve(file)).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
