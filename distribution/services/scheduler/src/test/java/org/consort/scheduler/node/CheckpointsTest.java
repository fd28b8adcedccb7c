package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.FAILED;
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
import java.util.List;
import java.util.Optional;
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

/** A job starts at member a, and the test writes its checkpoints. A later attempt prints what it resumes from. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs need setsid and /proc")
class CheckpointsTest {

    private static final String ID = "melt";
    private static final Capacity FULL_DISK = new Capacity(0, true, 50, Long.MAX_VALUE);

    @TempDir
    private Path folder;

    private TestMembers members;
    private Path directory;
    private long token;

    @BeforeEach
    void open() throws Exception {
        members = new TestMembers(folder, slots(1), slots(0), FULL_DISK);
        String line = "[ $CONSORT_ATTEMPT = 1 ] && echo $CONSORT_CHECKPOINT_DIR && exec sleep 1000;"
                + " [ -z \"$CONSORT_RESTART\" ] || find $CONSORT_RESTART -type f -exec tail -n 1 {} +";
        get(members.at(2).submit(JobSpec.shell(line).id(ID).attempts(3).checkpoint("restart.*", 2)));
        AWAIT.until("it runs", () -> output(0).endsWith("\n"));
        directory = Path.of(output(0).strip());
        token = get(members.at(0).job(ID)).orElseThrow().attempt().orElseThrow().token();
    }

    @AfterEach
    void close() throws Exception {
        members.close();
    }

    @Test
    void a_job_resumes_from_its_last_complete_checkpoint_and_leaves_no_files() throws Exception {
        commit(1);
        commit(2);
        Path parts = Files.createDirectories(directory.resolve("draft/parts"));
        Files.writeString(parts.resolve("0"), "filler\n".repeat(500_000) + "step 3");
        rename(3);
        Job job = awaitCommitted(3);
        Files.writeString(directory.resolve("draft"), "half of step 4");

        assertEquals(List.of("restart.3", "restart.2"), names(job));
        assertEquals(List.of("a", "b"), job.checkpoints().get(0).holders());
        members.leave(0);
        assertResumes("step 3", "resumed from restart.3");
        AWAIT.until(
                "the copies are deleted",
                () -> archives("b").isEmpty() && archives("c").isEmpty());
        assertEquals(List.of(), FileTrees.list(folder.resolve("c/attempts-work")));
    }

    @Test
    @Tag("full")
    void a_job_without_a_checkpoint_says_that_it_starts_over() {
        members.leave(0);

        assertResumes("", "started over, because no checkpoint had been committed");
    }

    @Test
    void a_full_disk_or_a_link_does_not_replace_a_good_checkpoint() throws Exception {
        commit(1);
        Files.createSymbolicLink(directory.resolve("draft"), Path.of("/etc/hosts"));
        rename(2);
        assertEquals(List.of("restart.1"), names(awaitDetail("'restart.2' is a link")));

        members.scheduler(1).resize(FULL_DISK);
        write(3);
        assertEquals(List.of("restart.1"), names(awaitDetail("b: the disk is full")));

        members.scheduler(1).resize(slots(0));
        assertEquals("", awaitCommitted(3).detail());
    }

    @Test
    void after_a_flipped_bit_it_resumes_from_the_older_checkpoint_and_says_so() throws Exception {
        commit(1);
        commit(2);
        flipBit(archives("b").get(1));
        members.leave(0);

        assertResumes("step 1", "resumed from restart.1, because no member has an intact copy of the later restart.2");
    }

    @Test
    void it_waits_for_a_holder_instead_of_starting_over() throws Exception {
        commit(1);
        flipBit(archives("b").get(0));
        members.scheduler(0).close();
        members.scheduler(1).resize(slots(1));

        int starts = JobLifecycle.starts(awaitDetail("waits for a member that has its checkpoint: start a"));
        get(members.at(2).submit(JobSpec.of("true").id("later")));
        get(members.at(2).finished("later"));
        assertEquals(starts, JobLifecycle.starts(get(members.at(2).job(ID)).orElseThrow()));

        members.reopen(0, folder, slots(0));
        assertResumes("step 1", "resumed from restart.1");
    }

    @Test
    @Tag("full")
    void an_erased_copy_is_replaced() throws Exception {
        commit(1);
        members.scheduler(1).resize(FULL_DISK);
        members.scheduler(2).resize(slots(0));

        Files.delete(archives("b").get(0));

        members.await(
                ID, "has a new copy", job -> job.checkpoints().get(0).holders().equals(List.of("a", "c")));
    }

    @Test
    void a_stale_attempt_cannot_commit_and_its_uncommitted_archives_are_garbage() throws Exception {
        commit(1);
        JobTable table = members.table(2);
        CheckpointTable checkpoints = table.checkpoints();
        List<Manifest> good = checkpoints.known(ID).committed();
        Manifest late = new Manifest(
                new ArchiveId(ID, token, 9, "0".repeat(64)), "restart.9", 1, 1, JobTable.now(), List.of("a"));
        assertFalse(checkpoints.isGarbage(late.archive()));
        assertFalse(checkpoints.isGarbage(new ArchiveId("unseen", token + 1000, 0, "")), "this replica may lag");

        get(table.change(ID, job -> JobLifecycle.begun(job, new MemberId("joiner", 1), JobTable.now())));

        assertEquals(Optional.empty(), get(checkpoints.update(ID, token, row -> row.with(late, List.of()))));
        assertEquals(good, checkpoints.known(ID).committed());
        assertTrue(checkpoints.isGarbage(late.archive()));
        assertFalse(checkpoints.isGarbage(good.get(0).archive()));
    }

    @Test
    void a_checkpoint_that_the_group_has_lost_track_of_is_set_aside() throws Exception {
        commit(1);
        // An earlier group had a job with the same id.
        String name = new ArchiveId(ID, members.table(1).tokenBase() - 1, 0, "0".repeat(64)).fileName();
        Path archive = Files.writeString(folder.resolve("b/checkpoints-work").resolve(name), "a week of work");

        AWAIT.until("it is noticed", () -> !Files.exists(archive));

        assertEquals(
                "a week of work",
                Files.readString(archive.resolveSibling("orphaned").resolve(name)));
    }

    @Test
    void writing_in_place_fails_the_job_which_keeps_its_checkpoints_until_it_is_cancelled() throws Exception {
        commit(1);

        Files.createDirectory(directory.resolve("restart.2"));

        Job job = get(members.at(2).finished(ID));
        assertEquals(FAILED, job.state());
        assertTrue(job.detail().contains("'restart.2' was written in place"), job.detail());
        assertEquals(List.of("restart.1"), names(job));
        get(members.at(2).cancel(ID));
        assertEquals(List.of(), names(get(members.at(2).finished(ID))));
    }

    private void assertResumes(String output, String detail) {
        members.scheduler(2).resize(slots(1));
        Job job = get(members.at(2).finished(ID));
        assertEquals(List.of(SUCCEEDED, detail, output), List.of(job.state(), job.detail(), output(2)));
    }

    private void commit(int step) throws IOException {
        write(step);
        awaitCommitted(step);
    }

    private void write(int step) throws IOException {
        Files.writeString(directory.resolve("draft"), "step " + step);
        rename(step);
    }

    private void rename(int step) throws IOException {
        Files.move(directory.resolve("draft"), directory.resolve("restart." + step));
    }

    private Job awaitCommitted(int step) {
        return members.await(ID, "has checkpoint " + step, job -> names(job).contains("restart." + step));
    }

    private Job awaitDetail(String text) {
        return members.await(ID, "says " + text, job -> job.detail().contains(text));
    }

    private static List<String> names(Job job) {
        return job.checkpoints().stream().map(Job.Checkpoint::name).toList();
    }

    private String output(int member) {
        return get(members.at(member).output(ID)).map(JobOutput::text).orElse("");
    }

    private List<Path> archives(String member) {
        try {
            return FileTrees.list(folder.resolve(member).resolve("checkpoints-work")).stream()
                    .sorted()
                    .toList();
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
