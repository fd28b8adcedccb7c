package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.CANCELLED;
import static org.consort.scheduler.Job.State.FAILED;
import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.consort.scheduler.process.ExitStatus;
import org.junit.jupiter.api.Test;

/** The transitions of a job, and its representation in a row. */
class JobLifecycleTest {

    private static final Instant NOW = Instant.parse("2026-12-17T10:00:00.123Z");
    private static final MemberId A = new MemberId("a", 7);
    private static final JobOutput NOTHING = new JobOutput(ByteBuffer.allocate(0), 0);

    @Test
    void job_with_default_attempts_is_lost_instead_of_restarted_when_its_member_leaves() {
        Job running = begun(JobLifecycle.submitted(JobSpec.of("true"), NOW));

        Job lost = JobLifecycle.orphaned(running, NOW);

        assertEquals(LOST, lost.state());
        assertTrue(lost.detail().contains("member a left the group during attempt 1"), lost.detail());
    }

    @Test
    void job_with_checkpoints_is_requeued_by_default_when_its_member_leaves() {
        Job running = begun(JobLifecycle.submitted(JobSpec.of("true").checkpoint("restart", 2), NOW));

        assertEquals(QUEUED, JobLifecycle.orphaned(running, NOW).state());
        assertEquals(2, JobSpec.of("true").attempts(2).checkpoint("restart", 2).attempts());
    }

    @Test
    void orphaned_job_is_requeued_at_its_old_position_until_its_attempts_are_used_up() {
        Job running = begun(JobLifecycle.submitted(JobSpec.of("true").attempts(2), NOW));

        Job queued = JobLifecycle.written(JobLifecycle.orphaned(running, NOW), 30);
        assertEquals(QUEUED, queued.state());
        assertEquals(10, queued.index());

        Job again = JobLifecycle.written(JobLifecycle.begun(queued, A, NOW), 40);
        assertEquals(2, again.attempt().orElseThrow().number());
        assertEquals(40, again.attempt().orElseThrow().token());
        assertEquals(LOST, JobLifecycle.orphaned(again, NOW).state());
    }

    @Test
    void planned_stop_uses_no_attempt_and_does_not_restart_an_at_most_once_job() {
        Job once = begun(JobLifecycle.submitted(JobSpec.of("true"), NOW));
        Job last = begun(JobLifecycle.orphaned(
                begun(JobLifecycle.submitted(JobSpec.of("true").attempts(2), NOW)), NOW));

        assertEquals(LOST, JobLifecycle.handedOver(once, "stopped", NOW).state());
        assertEquals(QUEUED, JobLifecycle.returned(once, "declined", NOW).state());
        assertEquals(
                2,
                begun(JobLifecycle.handedOver(last, "stopped", NOW))
                        .attempt()
                        .orElseThrow()
                        .number());
        assertEquals(
                CANCELLED,
                JobLifecycle.handedOver(JobLifecycle.cancelled(last, NOW), "stopped", NOW)
                        .state());
    }

    @Test
    void exit_code_determines_the_final_state_unless_the_job_was_cancelled() {
        Job running = begun(JobLifecycle.submitted(JobSpec.of("true"), NOW));

        assertEquals(SUCCEEDED, JobLifecycle.ended(running, status(0), NOW).state());
        assertEquals(FAILED, JobLifecycle.ended(running, status(1), NOW).state());
        Job cancelled = JobLifecycle.cancelled(running, NOW);
        assertEquals(RUNNING, cancelled.state());
        assertEquals(CANCELLED, JobLifecycle.ended(cancelled, status(0), NOW).state());
        assertEquals(CANCELLED, JobLifecycle.orphaned(cancelled, NOW).state());
    }

    @Test
    void cancel_ends_a_queued_job_immediately_and_keeps_the_state_of_a_finished_job() {
        Job queued = JobLifecycle.submitted(JobSpec.of("true"), NOW);
        Job done = JobLifecycle.ended(begun(queued), status(0), NOW);

        assertEquals(CANCELLED, JobLifecycle.cancelled(queued, NOW).state());
        assertEquals(SUCCEEDED, JobLifecycle.cancelled(done, NOW).state());
    }

    @Test
    void member_counts_as_left_only_if_a_later_view_lacks_it_or_it_has_a_new_incarnation() {
        assertFalse(JobLifecycle.hasLeft(A, 15, view(14, "b")), "a may have joined since");
        assertFalse(JobLifecycle.hasLeft(A, 15, view(16, "a", "b")));
        assertTrue(JobLifecycle.hasLeft(A, 15, view(16, "b")));
        assertTrue(
                JobLifecycle.hasLeft(new MemberId("a", 6), 25, view(14, "a", "b")), "a has started a new incarnation");
    }

    @Test
    void job_is_unchanged_after_being_written_to_a_row_and_parsed() {
        JobSpec spec = JobSpec.of("sh", "-c", "a = b\\\n\t#é\u2028", "")
                .id("j-1")
                .directory("/tmp/with blank ")
                .environment("X_Y", " = ")
                .environment("EMPTY", "")
                .limits(JobLimits.NONE
                        .time(Duration.ofMillis(1500))
                        .cpu(Duration.ofSeconds(2))
                        .memory(1L << 40)
                        .output(0))
                .at(new JobTarget(Optional.of("b"), Map.of("role", "worker")))
                .after("x", "y")
                .attempts(3)
                .ranks(4);
        Job saving = JobLifecycle.written(
                JobLifecycle.submitted(JobSpec.of("x").id("j-1").checkpoint("r.{a,b}*/done", 3), NOW), 10);
        Job returned = JobLifecycle.handedOver(begun(saving), "stopped", NOW);
        assertEquals(returned, read(returned, 99));
        Job queued = JobLifecycle.written(JobLifecycle.submitted(spec, NOW), 10);
        Job running = JobLifecycle.written(JobLifecycle.begun(queued, A, NOW), 20);

        assertEquals(queued, read(JobLifecycle.submitted(spec, NOW), 10));
        assertEquals(running, read(JobLifecycle.begun(queued, A, NOW), 20));
        assertEquals(running, read(running, 99));
        Job ended = JobLifecycle.ended(JobLifecycle.cancelled(running, NOW), status(143), NOW);
        assertEquals(ended, read(ended, 99));
    }

    @Test
    void unknown_properties_in_a_row_are_ignored_and_a_malformed_row_is_parsed_as_no_job() {
        assertTrue(JobTable.version(row("command.0=true\nmood=good\n", 5)).isPresent());
        for (String nonsense :
                List.of("", "command.0=", "command.0=x\nstate=happy", "command.0=x\nended=soon", "\\u00")) {
            assertTrue(JobTable.version(row(nonsense, 5)).isEmpty(), nonsense);
        }
    }

    @Test
    void invalid_job_specs_are_rejected_at_construction() {
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of());
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").id("a b"));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x\0"));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").environment("A=B", ""));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").attempts(0));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").ranks(0));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").directory("relative"));
        assertThrows(
                IllegalArgumentException.class,
                () -> JobSpec.of("x").directory("/shared").checkpoint("r", 2));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").checkpoint("/r", 2));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").checkpoint("../r.*", 2));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").checkpoint("r.[", 2));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x").checkpoint("r.*", 0));
        assertThrows(IllegalArgumentException.class, () -> JobSpec.of("x".repeat(JobSpec.MAX_COMMAND_LENGTH + 1)));
    }

    @Test
    void history_drops_the_oldest_finished_jobs_except_dependencies_and_jobs_with_files() {
        JobBoard board = new JobBoard("j2"::equals);
        for (int i = 1; i <= 5; i++) {
            board.put(version(
                    JobLifecycle.skipped(JobLifecycle.submitted(JobSpec.of("x").id("j" + i), NOW), "", NOW), i));
        }
        board.put(version(JobLifecycle.submitted(JobSpec.of("x").id("waits").after("j1"), NOW), 6));

        assertEquals(
                List.of("j3", "j4"),
                board.excessHistory(2).stream().map(VersionedJob::id).toList());
        assertEquals(List.of(), board.excessHistory(5));
    }

    private static VersionedJob version(Job job, long index) {
        return new VersionedJob(JobLifecycle.written(job, index), index);
    }

    private static Job begun(Job job) {
        return JobLifecycle.written(JobLifecycle.begun(JobLifecycle.written(job, 10), A, NOW), 20);
    }

    private static ExitStatus status(int code) {
        return new ExitStatus(OptionalInt.of(code), "", NOTHING);
    }

    private static Job read(Job written, long revision) {
        return JobTable.version(row(new String(JobText.write(written), StandardCharsets.UTF_8), revision))
                .orElseThrow()
                .job();
    }

    private static Row row(String text, long revision) {
        return new Row(Key.of("j-1"), ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), revision);
    }

    private static View view(long index, String... names) {
        List<Member> members = Stream.of(names)
                .map(name -> new Member(0, new MemberId(name, 7), Map.of(), Map.of()))
                .toList();
        return new View(1, 1, index, View.Policy.MAJORITY, List.of(), 9, members);
    }
}
