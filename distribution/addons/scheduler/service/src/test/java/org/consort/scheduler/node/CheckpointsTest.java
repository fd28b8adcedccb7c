package org.consort.scheduler.node;

import static org.consort.scheduler.Job.Archive.Kind.CHECKPOINT;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.consort.scheduler.node.TestMembers.slots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.internal.FileTrees;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * In these tests, a job starts at member a, and the test writes the job's checkpoint files. When the job is started
 * again, it prints the newest checkpoint that it finds.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class CheckpointsTest {

    private static final String ID = "melt";
    private static final Capacity FULL_DISK = new Capacity(0, true, 50, Long.MAX_VALUE);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private TestMembers members;
    private Path directory;
    private long token;

    @BeforeEach
    void open() throws Exception {
        members = new TestMembers(folder, slots(1), slots(0), FULL_DISK);
    }

    /** Submits the job, whose first start runs the given script, and waits until it is running. */
    private void start(String script) {
        String line = "mkdir " + folder
                + "/once 2>/dev/null || { cat /dev/null $(ls restart.* 2>/dev/null | tail -n 1); exit; }\n" + script
                + "\necho up; sleep 1000 & wait";
        get(members.at(2).submit(JobSpec.shell(line).id(ID).attempts(3).checkpoint("restart.*", 2)));
        AWAIT.until("it runs", () -> output(0).endsWith("up\n"));
        token = get(members.at(0).job(ID)).orElseThrow().attempt().orElseThrow().token();
        directory = folder.resolve("a/attempts-work/" + ID + "." + token + "/job");
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void job_resumes_from_its_last_checkpoint_and_keeps_only_its_result_after_succeeding() throws Exception {
        start("");
        commit(1);
        commit(2);
        Files.writeString(Files.createDirectory(directory.resolve("out")).resolve("frames"), "frame\n".repeat(500_000));
        Job job = commit(3);
        assertEquals(List.of("restart.3", "restart.2"), names(job));
        assertEquals(List.of("a", "b"), job.archives().get(0).holders());
        assertEquals(Set.of(ID), members.scheduler(0).checkpointAges().keySet());

        members.leave(0);

        assertResumes("step 3", "resumed from restart.3");
        assertEquals(
                3_000_000,
                Files.size(members.fetch(ID, folder.resolve("result")).resolve("out/frames")));
        AWAIT.until(
                "only the result is left",
                () -> archives("b").size() == 1 && archives("c").size() == 1);
        AWAIT.until("the directory is deleted", () -> files("c/attempts-work").isEmpty());
        get(members.at(2).cancel(ID));
        AWAIT.until(
                "the result is deleted",
                () -> archives("b").isEmpty() && archives("c").isEmpty());
    }

    @Test
    void file_that_is_open_for_writing_is_not_saved_as_a_checkpoint_until_it_is_closed() throws Exception {
        start("mkfifo " + folder + "/go; exec 3>restart.2; printf 'first half, ' >&3\n" + "(read word <" + folder
                + "/go; printf 'second half' >&3) & exec 3>&-");
        // Run a second job and wait for its checkpoint. That is the only way to show that the scheduler has had time to
        // check the first job, and has not saved its open file.
        write(1);
        JobSpec witness =
                JobSpec.shell("touch restart.1; exec sleep 1000").id("witness").checkpoint("restart.*", 1);
        members.scheduler(0).resize(slots(2));
        get(members.at(0).submit(witness));
        members.await("witness", "has a checkpoint", job -> !job.archives().isEmpty());
        assertEquals(List.of(), names(get(members.at(0).job(ID)).orElseThrow()));

        Files.writeString(folder.resolve("go"), "go\n");

        awaitCommitted(2);
        assertEquals(
                "first half, second half",
                Files.readString(members.fetch(ID, folder.resolve("copy")).resolve("restart.2")));
    }

    @Test
    void directory_that_matches_the_checkpoint_pattern_is_not_saved_and_the_job_detail_says_why() {
        start("mkdir restart.1; echo half >restart.1/state");

        assertEquals(List.of(), names(awaitDetail("restart.1 is a directory")));
    }

    @Test
    void a_planned_stop_saves_what_the_job_writes_on_sigterm_and_costs_no_attempt() {
        start("trap '{ printf saved; sleep 0.3; printf \" at last\"; } >restart.9; exit 0' TERM");

        members.handOver(0, LIMIT);

        assertResumes("saved at last", "resumed from restart.9");
        assertEquals(
                1,
                get(members.at(2).job(ID)).orElseThrow().attempt().orElseThrow().number());
    }

    @Test
    void a_planned_stop_lets_a_checkpoint_be_finished_before_it_sends_sigterm() {
        start("exec 3>restart.1; printf 'first half, ' >&3; (sleep 1; printf 'second half' >&3) & exec 3>&-");

        members.handOver(0, LIMIT);

        assertResumes("first half, second half", "resumed from restart.1");
    }

    @Test
    void job_that_is_killed_while_writing_a_checkpoint_resumes_from_the_previous_one() throws Exception {
        start("trap '{ echo half; sleep 1000; } >restart.2' TERM");
        commit(1);

        members.handOver(0, Duration.ofSeconds(2));

        awaitDetail("restart.2 was still open");

        assertResumes("step 1", "resumed from restart.1");
    }

    @Test
    @Tag("full")
    void last_checkpoint_is_saved_even_if_a_helper_process_has_to_be_killed() {
        start("(trap '' TERM; touch " + folder + "/helper; sleep 1000) & until [ -e " + folder
                + "/helper ]; do sleep 0.05; done\n" + "trap 'printf saved >restart.1; exit' TERM");

        members.handOver(0, Duration.ofSeconds(2));

        assertResumes("saved", "resumed from restart.1");
    }

    @Test
    void job_waits_for_the_member_with_its_last_checkpoint_if_no_disk_had_room_for_a_copy() throws Exception {
        start("trap 'printf saved >restart.2; exit' TERM");
        commit(1);
        members.scheduler(0).resize(TestMembers.withoutRoomForArchives(folder));
        members.scheduler(1).resize(FULL_DISK);

        members.handOver(0, LIMIT);
        members.scheduler(0).close();
        members.scheduler(1).resize(slots(1));

        Job job = awaitDetail("waits for a member that has its files: start a, or fetch the checkpoint before");
        assertEquals(List.of("restart.2", "restart.1"), names(job));
        members.reopen(0, folder, FULL_DISK);
        assertResumes("saved", "resumed from restart.2");
        AWAIT.until("the directory is deleted", () -> files("a/attempts-work").isEmpty());
    }

    @Test
    void job_directory_that_cannot_be_archived_at_a_planned_stop_is_kept_without_its_temporary_files()
            throws Exception {
        start("touch $TMPDIR/junk; trap 'ln -s /etc/hosts hosts; printf saved >restart.2; exit' TERM");
        commit(1);

        members.handOver(0, LIMIT);

        awaitDetail("but is in " + directory + " on member a");
        members.reopen(0, folder, slots(0));
        Path witness = Files.createDirectory(folder.resolve("a/attempts-work/other." + token));
        AWAIT.until("it has swept", () -> !Files.exists(witness));
        assertTrue(Files.exists(directory.resolve("restart.2")));
        assertFalse(Files.exists(directory.resolveSibling("scratch/tmp")));
        assertResumes("step 1", "resumed from restart.1");
        AWAIT.until("it is deleted", () -> !Files.exists(directory));
    }

    @Test
    void stopping_node_waits_while_another_stopping_node_needs_it_for_a_checkpoint_copy() throws Exception {
        start("trap 'touch " + folder + "/term; until [ -e " + folder
                + "/go ]; do sleep 0.05; done; printf saved >restart.1; exit' TERM");
        members.scheduler(0).handOver(LIMIT);
        AWAIT.until("it is exiting", () -> Files.exists(folder.resolve("term")));
        AWAIT.until(
                "b waits", () -> members.scheduler(1).handOver(LIMIT).equals(Optional.of("jobs: melt (elsewhere)")));

        Files.createFile(folder.resolve("go"));
        members.handOver(1, LIMIT);

        assertEquals(List.of("a", "b"), awaitCommitted(1).archives().get(0).holders());
    }

    @Test
    void last_good_checkpoint_is_kept_if_the_disk_is_full_or_a_symlink_leaves_the_job_directory() throws Exception {
        start("");
        commit(1);
        Path link = Files.createSymbolicLink(directory.resolve("hosts"), Path.of("/etc/hosts"));
        write(2);
        assertEquals(List.of("restart.1"), names(awaitDetail("'hosts' is a link that leaves the directory")));

        members.scheduler(1).resize(FULL_DISK);
        Files.delete(link);
        assertEquals(List.of("restart.1"), names(awaitDetail("b: the disk is full")));

        members.scheduler(1).resize(slots(0));
        assertEquals("", awaitCommitted(2).detail());
    }

    @Test
    void job_resumes_from_the_older_checkpoint_and_reports_it_if_the_newest_is_corrupt() throws Exception {
        start("");
        commit(1);
        commit(2);
        flipBit(archives("b").get(1));

        // Mark the job as orphaned, which uses up the attempt, unlike a planned stop.
        get(members.table(0).change(ID, job -> JobLifecycle.orphaned(job, JobTable.now())));
        members.leave(0);

        assertResumes("step 1", "resumed from restart.1, because no member has an intact copy of the later restart.2");
    }

    @Test
    @Tag("full")
    void job_waits_for_a_member_with_an_intact_checkpoint_instead_of_starting_over() throws Exception {
        start("");
        commit(1);
        flipBit(archives("b").get(0));
        members.scheduler(0).close();
        members.scheduler(1).resize(slots(1));
        awaitDetail("waits for a member that has its files: start a");

        members.reopen(0, folder, slots(0));

        assertResumes("step 1", "resumed from restart.1");
    }

    @Test
    @Tag("full")
    void deleted_checkpoint_copy_is_replaced_on_another_member() throws Exception {
        start("");
        commit(1);
        members.scheduler(1).resize(FULL_DISK);
        members.scheduler(2).resize(slots(0));

        Files.delete(archives("b").get(0));

        members.await(
                ID, "has a new copy", job -> job.archives().get(0).holders().equals(List.of("a", "c")));
    }

    @Test
    void superseded_attempt_cannot_commit_a_checkpoint_and_its_uncommitted_archives_become_garbage() throws Exception {
        start("");
        commit(1);
        JobTable table = members.table(2);
        CheckpointTable checkpoints = table.checkpoints();
        List<Manifest> good = checkpoints.known(ID).committed();
        Manifest late = manifest(9);
        assertFalse(checkpoints.isGarbage(late.archive()));
        assertFalse(checkpoints.isGarbage(new ArchiveId("unseen", token + 1000, 0, "")), "this replica may lag");

        get(table.change(ID, job -> JobLifecycle.begun(job, new MemberId("joiner", 1), JobTable.now())));

        assertEquals(Optional.empty(), get(checkpoints.update(ID, token, row -> row.with(late, List.of()))));
        assertEquals(good, checkpoints.known(ID).committed());
        assertTrue(checkpoints.isGarbage(late.archive()));
        assertFalse(checkpoints.isGarbage(good.get(0).archive()));
    }

    private Manifest manifest(int sequence) {
        return new Manifest(
                new ArchiveId(ID, token, sequence, "0".repeat(64)),
                CHECKPOINT,
                "restart." + sequence,
                1,
                1,
                JobTable.now(),
                List.of("b"));
    }

    @Test
    void job_does_not_resume_from_a_checkpoint_written_by_a_non_operator() throws Exception {
        members.close();
        members = new TestMembers(folder, "a,c", slots(1), slots(0), slots(0));
        start("");
        Files.writeString(
                folder.resolve("b/checkpoints-work")
                        .resolve(manifest(9).archive().fileName()),
                "a program");
        get(members.table(1).checkpoints().update(ID, token, row -> row.with(manifest(9), List.of())));

        members.handOver(0, LIMIT);
        members.scheduler(2).resize(slots(1));

        awaitDetail("restart.9 was not written by a member in security.operators");
    }

    @Test
    @Tag("full")
    void archive_that_the_group_has_no_record_of_is_moved_to_the_orphaned_folder() throws Exception {
        start("");
        commit(1);
        // Simulate an archive from an earlier group that had a job with the same id.
        String name = new ArchiveId(ID, members.table(1).tokenBase() - 1, 0, "0".repeat(64)).fileName();
        Path archive = Files.writeString(folder.resolve("b/checkpoints-work").resolve(name), "a week of work");

        AWAIT.until("it is noticed", () -> !Files.exists(archive));

        assertEquals(
                "a week of work",
                Files.readString(archive.resolveSibling("orphaned").resolve(name)));
    }

    private void assertResumes(String output, String detail) {
        members.scheduler(2).resize(slots(1));
        Job job = get(members.at(2).finished(ID));
        assertEquals(List.of(SUCCEEDED, detail, output), List.of(job.state(), job.detail(), output(2)));
    }

    private Job commit(int step) throws IOException {
        write(step);
        return awaitCommitted(step);
    }

    /**
     * Writes a checkpoint file atomically, by renaming it, because the scheduler cannot detect that the test's own
     * process has a file open.
     */
    private void write(int step) throws IOException {
        Files.move(Files.writeString(folder.resolve("draft"), "step " + step), directory.resolve("restart." + step));
    }

    private Job awaitCommitted(int step) {
        return members.await(ID, "has checkpoint " + step, job -> names(job).contains("restart." + step));
    }

    private Job awaitDetail(String text) {
        return members.await(ID, "says " + text, job -> job.detail().contains(text));
    }

    private static List<String> names(Job job) {
        return job.archives(CHECKPOINT).stream().map(Job.Archive::name).toList();
    }

    private String output(int member) {
        return get(members.at(member).output(ID)).map(JobOutput::text).orElse("");
    }

    private List<Path> archives(String member) {
        return files(member + "/checkpoints-work");
    }

    private List<Path> files(String name) {
        try {
            return FileTrees.list(folder.resolve(name)).stream().sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flipBit(Path archive) throws IOException {
        byte[] bytes = Files.readAllBytes(archive);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("step")] ^= 1;
        Files.write(archive, bytes);
    }
}
