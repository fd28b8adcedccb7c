package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.CANCELLED;
import static org.consort.scheduler.Job.State.FAILED;
import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;
import static org.consort.scheduler.Job.State.SKIPPED;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.consort.ErrorCode;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.SchedulerError;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.Settings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the schedulers of three members, with real commands. Member c has no slots, so it runs no jobs. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class SchedulerTest {

    private static final int KEPT = 50;
    private static final Capacity TWO = new Capacity(2, true, KEPT, 0);
    private static final Capacity NONE = new Capacity(0, true, KEPT, 0);

    @TempDir
    private Path folder;

    private TestMembers members;

    @BeforeEach
    void open() throws Exception {
        members = new TestMembers(folder, TWO, TWO, NONE);
    }

    @AfterEach
    void close() throws Exception {
        members.close();
    }

    @Test
    void jobs_submitted_before_the_group_was_protected_do_not_run_until_resubmitted() throws Exception {
        for (int member = 0; member < 3; member++) {
            members.scheduler(member).resize(new Capacity(2, false, KEPT, 0));
        }
        Scheduler scheduler = members.at(0);
        JobSpec own = JobSpec.of("true").id("own");
        get(scheduler.submit(own));
        get(scheduler.submit(JobSpec.of("true").id("strangers")));

        members.encrypt();

        AWAIT.until(
                "the status names both jobs",
                () -> members.scheduler(0).limitation().orElse("").contains("[own, strangers]"));
        assertTrue(get(scheduler.job("own")).orElseThrow().detail().startsWith("held"));
        for (int member = 0; member < 3; member++) {
            members.scheduler(member).resize(new Capacity(0, false, KEPT, 0));
        }
        get(scheduler.submit(own));
        AWAIT.until(
                "a member without a free slot no longer names the signed job",
                () -> members.scheduler(0).limitation().orElse("").contains("[strangers]"));
        members.scheduler(0).resize(new Capacity(2, false, KEPT, 0));
        assertEquals(SUCCEEDED, get(scheduler.finished("own")).state());

        get(scheduler.submit(JobSpec.of("true").id("waiting").at(JobTarget.member("c"))));
        members.setSecrets("k1", "k2");
        Database database = members.group(2).get(Database.class);
        AWAIT.until(
                "the job has two signatures",
                () -> database.get(JobTable.SUBMISSIONS, SignatureRows.key(Key.of("waiting")))
                        .filter(row -> row.text().contains(" "))
                        .isPresent());
        members.setSecrets("k2", "k1");
        members.setSecrets("k2");
        members.scheduler(2).resize(new Capacity(2, false, KEPT, 0));

        assertEquals(SUCCEEDED, get(scheduler.finished("waiting")).state());
        assertEquals(QUEUED, get(scheduler.job("strangers")).orElseThrow().state());
    }

    @Test
    void member_takes_no_job_with_one_attempt_after_it_has_agreed_to_be_stopped() {
        Scheduler scheduler = members.at(0);
        JobSpec atA = JobSpec.of("true").at(JobTarget.member("a"));
        assertEquals(List.of(), members.scheduler(0).checkStop());

        get(scheduler.submit(atA.id("once")));
        get(scheduler.submit(atA.id("twice").attempts(2)));

        assertEquals(SUCCEEDED, get(scheduler.finished("twice")).state());
        assertEquals(QUEUED, get(scheduler.job("once")).orElseThrow().state());
    }

    @Test
    void signed_job_is_not_started_if_its_input_files_are_not_signed() throws Exception {
        for (int member = 0; member < 3; member++) {
            members.scheduler(member).resize(new Capacity(2, false, KEPT, 0));
        }
        JobSpec spec = JobSpec.of("true").id("planted");
        Manifest files = new Manifest(
                new ArchiveId(spec.id(), 1, 0, "0".repeat(64)),
                Job.Archive.Kind.INPUT,
                "input",
                0,
                1,
                JobTable.now(),
                List.of("a"));
        get(members.table(0).prepared());
        get(members.group(0).get(Database.class).transact(session -> {
            AttemptRows.vouch(session, files);
            session.put(
                    CheckpointTable.NAME,
                    Key.of(spec.id()),
                    CheckpointRow.EMPTY.with(files, List.of()).write());
            return files;
        }));
        members.encrypt();

        get(members.at(0).submit(spec));

        assertTrue(get(members.at(0).job(spec.id())).orElseThrow().detail().startsWith("held: its files"));
    }

    @Test
    void jobs_that_a_non_operator_has_added_or_altered_do_not_run() throws Exception {
        members.close();
        members = new TestMembers(folder, "a", NONE, NONE);
        Scheduler operator = members.at(0);
        JobTable intruder = new JobTable(members.group(1));
        assertTrue(get(Outcome.of(members.at(1).submit(JobSpec.of("true")))).isRejected(SchedulerError.NOT_ALLOWED));
        get(intruder.submit(JobSpec.of("true").id("added")));
        get(operator.submit(JobSpec.of("false").id("altered")));
        get(intruder.change(
                "altered", job -> JobLifecycle.submitted(JobSpec.of("true").id("altered"), JobTable.now())));
        get(operator.submit(JobSpec.of("true").id("own")));

        members.scheduler(0).resize(TWO);
        assertEquals(SUCCEEDED, get(operator.finished("own")).state());
        get(intruder.change("own", job -> JobLifecycle.submitted(job.spec(), JobTable.now())));
        get(operator.submit(JobSpec.of("true").id("last")));
        get(operator.finished("last"));

        for (String id : List.of("added", "altered", "own")) {
            assertEquals(Job.State.QUEUED, get(operator.job(id)).orElseThrow().state(), id);
        }
    }

    @Test
    void non_operator_cannot_force_a_rerun_of_a_job_whose_member_is_still_alive() throws Exception {
        members.close();
        members = new TestMembers(folder, "a", new Capacity(3, true, KEPT, 0), NONE, NONE, NONE);
        Scheduler operator = members.at(0);
        JobTable intruder = new JobTable(members.group(3));
        List<String> ids = List.of("reset", "requeued", "seized");
        for (String id : ids) {
            get(operator.submit(JobSpec.of("sleep", "1000").id(id).attempts(3)));
            await(id, RUNNING);
        }
        members.scheduler(0).resize(NONE);

        get(intruder.change("reset", job -> JobLifecycle.submitted(job.spec(), JobTable.now())));
        for (VersionedJob job : get(intruder.jobs())) {
            if (!job.id().equals("reset")) {
                Job next = job.id().equals("seized")
                        ? JobLifecycle.begun(job.job(), members.group(3).self(), JobTable.now())
                        : JobLifecycle.orphaned(job.job(), JobTable.now());
                get(intruder.replace(job, next, Optional.empty())).orThrow();
            }
        }
        members.leave(3);
        await("seized", QUEUED);
        members.scheduler(1).resize(new Capacity(4, true, KEPT, 0));
        get(operator.submit(JobSpec.of("true").id("last")));
        get(operator.finished("last"));

        for (String id : ids) {
            assertEquals(QUEUED, get(operator.job(id)).orElseThrow().state(), id);
        }
    }

    @Test
    void closing_a_scheduler_records_its_running_jobs_as_lost_or_requeued() throws Exception {
        Scheduler scheduler = members.at(2);
        members.scheduler(1).resize(NONE);
        JobSpec spec = JobSpec.shell("echo up >> " + folder + "/runs; [ -e " + folder + "/go ] || exec sleep 1000");
        get(scheduler.submit(spec.id("once")));
        get(scheduler.submit(spec.id("again").attempts(2)));
        AWAIT.until("both run at a", () -> lines("runs").size() == 2);

        members.scheduler(0).close();
        write("go");
        members.scheduler(1).resize(TWO);

        Job lost = get(scheduler.finished("once"));
        assertEquals(LOST, lost.state());
        assertEquals("member a was stopped during attempt 1", lost.detail());
        assertEquals(SUCCEEDED, get(scheduler.finished("again")).state());
    }

    @Test
    void invalid_job_id_throws_illegal_argument_exception() {
        Scheduler scheduler = members.at(0);
        for (String id : new String[] {null, "", "x".repeat(2000)}) {
            assertThrows(IllegalArgumentException.class, () -> scheduler.cancel(id));
            assertThrows(IllegalArgumentException.class, () -> scheduler.finished(id));
            assertThrows(IllegalArgumentException.class, () -> scheduler.job(id));
            assertThrows(IllegalArgumentException.class, () -> scheduler.output(id));
        }
    }

    @Test
    void cancelling_a_job_whose_row_is_malformed_fails_as_refused() throws Exception {
        get(members.at(0).jobs());
        get(members.group(0).get(Database.class).put(JobTable.JOBS, Key.of("garbled"), new byte[] {'?'}));

        assertEquals(Outcome.Reason.REFUSED, whyNotExecuted(members.at(0).cancel("garbled")));
    }

    @Test
    void wait_for_a_job_fails_if_its_watch_missed_events_and_the_node_has_left_the_group() throws Exception {
        CompletableFuture<Job> end = new CompletableFuture<>();
        JobTable table = new JobTable(members.group(2));
        members.leave(2);

        new JobCompletion(table, "job", end).compacted(1, 2);

        assertEquals(Outcome.Reason.NOT_A_MEMBER, whyNotExecuted(end));
    }

    private static Outcome.Reason whyNotExecuted(CompletableFuture<?> request) throws Exception {
        return assertInstanceOf(Outcome.NotExecuted.class, get(Outcome.of(request)))
                .reason();
    }

    @Test
    void job_runs_once_and_all_members_report_the_same_result_and_output() throws Exception {
        JobSpec spec = JobSpec.shell("echo once >> " + folder + "/runs; echo said; exit 3");
        Job queued = get(members.at(2).submit(spec));
        assertEquals(queued.index(), get(members.at(0).submit(spec)).index(), "the same again is the same job");

        Job job = get(members.at(1).finished(spec.id()));

        assertEquals(FAILED, job.state());
        assertEquals(3, job.exitCode().orElseThrow());
        for (int member = 0; member < 3; member++) {
            assertEquals(job, get(members.at(member).job(spec.id())).orElseThrow());
            assertEquals(
                    "said\n",
                    get(members.at(member).output(spec.id())).orElseThrow().text());
        }
        assertEquals(List.of("once"), Files.readAllLines(folder.resolve("runs")));
    }

    @Test
    void blocking_on_a_scheduler_future_in_a_group_callback_throws() {
        CompletableFuture<Scheduler> called = new CompletableFuture<>();
        CompletableFuture<Void> checked = called.thenAccept(scheduler -> List.of(
                        scheduler.submit(JobSpec.of("true")),
                        scheduler.cancel("x"),
                        scheduler.finished("x"),
                        scheduler.job("x"),
                        scheduler.jobs(),
                        scheduler.output("x"))
                .forEach(future -> assertThrows(IllegalStateException.class, () -> future.get(0, TimeUnit.SECONDS))));
        members.group(0).listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                called.complete(members.at(0));
            }
        });

        get(Outcome.of(members.group(0).submit(ByteBuffer.allocate(1))));

        get(checked);
    }

    @Test
    void duplicate_job_id_and_references_to_missing_jobs_are_rejected() {
        get(members.at(0).submit(JobSpec.of("true").id("x")));

        assertEquals(
                SchedulerError.ID_TAKEN,
                refusal(members.at(1).submit(JobSpec.of("false").id("x"))));
        assertEquals(
                SchedulerError.NO_SUCH_JOB,
                refusal(members.at(1).submit(JobSpec.of("true").after("y"))));
        assertEquals(SchedulerError.NO_SUCH_JOB, refusal(members.at(1).cancel("y")));
        assertEquals(SchedulerError.NO_SUCH_JOB, refusal(members.at(1).finished("y")));
    }

    @Test
    void jobs_wait_for_their_dependencies_and_are_skipped_if_one_fails() {
        Scheduler scheduler = members.at(0);
        get(scheduler.submit(
                JobSpec.shell("sleep 0.2; echo 1 >> " + folder + "/order").id("first")));
        get(scheduler.submit(JobSpec.shell("echo 2 >> " + folder + "/order; exit 1")
                .id("second")
                .after("first")));
        get(scheduler.submit(JobSpec.of("true").id("third").after("first", "second")));
        get(scheduler.submit(JobSpec.of("true").id("fourth").after("third")));

        Job last = get(scheduler.finished("fourth"));

        assertEquals(SKIPPED, last.state());
        assertTrue(last.detail().contains("'third'"), last.detail());
        assertEquals(FAILED, get(scheduler.job("second")).orElseThrow().state());
        assertEquals(List.of("1", "2"), lines("order"));
    }

    @Test
    void job_runs_only_at_its_target_members_and_stays_queued_until_one_has_a_slot() {
        Scheduler scheduler = members.at(0);
        JobSpec spec = JobSpec.of("true");
        get(scheduler.submit(spec.id("named").at(JobTarget.member("b"))));
        get(scheduler.submit(spec.id("letter").at(JobTarget.having(Map.of("letter", "a")))));
        get(scheduler.submit(spec.id("nowhere").at(JobTarget.member("c"))));
        get(scheduler.submit(spec.id("later")));

        assertEquals("b", memberOf(get(scheduler.finished("named"))));
        assertEquals("a", memberOf(get(scheduler.finished("letter"))));
        get(scheduler.finished("later"));
        assertEquals(QUEUED, get(scheduler.job("nowhere")).orElseThrow().state());
        members.scheduler(2).resize(TWO);
        assertEquals("c", memberOf(get(scheduler.finished("nowhere"))));
    }

    @Test
    void a_member_runs_no_jobs_in_an_unprotected_group_unless_it_is_configured_to_allow_that() {
        Scheduler scheduler = members.at(2);
        members.scheduler(2).resize(Capacity.of(new Settings("scheduler", Map.of("slots", "2"))));

        get(scheduler.submit(JobSpec.of("true").id("refused").at(JobTarget.member("c"))));
        get(scheduler.submit(JobSpec.of("true").id("later").at(JobTarget.member("a"))));
        get(scheduler.finished("later"));

        assertEquals(QUEUED, get(scheduler.job("refused")).orElseThrow().state());
        members.scheduler(2).resize(TWO);
        assertEquals(SUCCEEDED, get(scheduler.finished("refused")).state());
    }

    @Test
    void queued_job_and_job_running_at_another_member_can_be_cancelled() {
        Scheduler scheduler = members.at(2);
        get(scheduler.submit(
                JobSpec.shell("echo up; exec sleep 1000").id("long").at(JobTarget.member("a"))));
        get(scheduler.submit(JobSpec.of("true").id("never").after("long")));
        await("long", RUNNING);

        assertEquals(CANCELLED, get(scheduler.cancel("never")).state());
        get(scheduler.cancel("long"));

        Job ended = get(scheduler.finished("long"));
        assertEquals(CANCELLED, ended.state());
        assertEquals(ended, get(scheduler.cancel("long")), "it has ended, and stays as it is");
    }

    @Test
    void job_is_lost_when_its_member_leaves_unless_it_allows_more_attempts() {
        Scheduler scheduler = members.at(2);
        String line = "echo $CONSORT_JOB $CONSORT_ATTEMPT >> " + folder + "/runs; [ -e " + folder
                + "/go ] || exec sleep 1000";
        members.scheduler(1).resize(NONE);
        get(scheduler.submit(JobSpec.shell(line).id("once")));
        get(scheduler.submit(JobSpec.shell(line).id("again").attempts(2)));
        AWAIT.until("both run at a", () -> lines("runs").size() == 2);
        write("go");
        members.scheduler(1).resize(TWO);

        members.leave(0);

        assertEquals(LOST, get(scheduler.finished("once")).state());
        assertEquals(SUCCEEDED, get(scheduler.finished("again")).state());
        assertEquals(
                List.of("again 1", "again 1", "once 1"),
                lines("runs").stream().sorted().toList());
    }

    @Test
    void running_job_is_marked_as_lost_when_its_scheduler_is_reopened() throws Exception {
        Scheduler scheduler = members.at(2);
        get(scheduler.submit(
                JobSpec.shell("echo up; exec sleep 1000").id("once").at(JobTarget.member("a"))));
        // Wait for the command's output. A job is listed as running before its command starts, and until that start, a
        // closing scheduler returns the job to the queue.
        AWAIT.until(
                "it runs",
                () -> get(members.at(0).output("once"))
                        .filter(output -> output.total() > 0)
                        .isPresent());

        members.reopen(0, folder, TWO);

        assertEquals(LOST, get(scheduler.finished("once")).state());
    }

    @Test
    void nightly_report_example_from_the_documentation_succeeds() throws Exception {
        Job sent = get(new Nightly(members.at(2)).report(LocalDate.of(2026, 12, 17)));

        assertEquals(SUCCEEDED, sent.state());
        assertEquals(
                "2026-12-17 is counted\n",
                get(members.at(1).output(sent.id())).orElseThrow().text());
    }

    @Tag("full")
    @Test
    void oldest_finished_jobs_are_removed_when_the_history_limit_is_exceeded() {
        int jobs = KEPT + 30;
        List<CompletableFuture<Job>> ended = new ArrayList<>();
        for (int i = 0; i < jobs; i++) {
            Scheduler scheduler = members.at(i % 3);
            JobSpec spec = JobSpec.of("true").id("j" + i);
            ended.add(scheduler.submit(spec).thenCompose(job -> scheduler.finished(spec.id())));
        }

        ended.forEach(end -> assertEquals(SUCCEEDED, get(end).state()));

        AWAIT.until("the oldest are forgotten", () -> get(members.at(0).jobs()).size() <= KEPT);
        get(members.at(0).submit(JobSpec.of("true").id("last")));
        get(members.at(0).finished("last"));
    }

    private void await(String id, Job.State state) {
        AWAIT.until(
                id + " is " + state,
                () -> get(members.at(2).job(id)).orElseThrow().state() == state);
    }

    private static ErrorCode refusal(CompletableFuture<?> future) {
        Throwable why =
                assertThrows(CompletionException.class, () -> get(future)).getCause();
        return ((RejectedException) why).errorCode();
    }

    private static String memberOf(Job job) {
        return job.attempt().orElseThrow().member().name();
    }

    private List<String> lines(String file) {
        try {
            Path path = folder.resolve(file);
            return Files.exists(path) ? Files.readAllLines(path) : List.of();
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private void write(String file) {
        try {
            Files.createFile(folder.resolve(file));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
