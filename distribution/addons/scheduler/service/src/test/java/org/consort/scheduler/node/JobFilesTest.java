package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.AWAIT;
import static org.consort.scheduler.node.TestMembers.get;
import static org.consort.scheduler.node.TestMembers.slots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.consort.RejectedException;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.SchedulerError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests the inputs and results of jobs, and members that cannot run a job. Only member a has a slot. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class JobFilesTest {

    private static final Capacity FULL_DISK = new Capacity(1, true, 50, Long.MAX_VALUE);

    @TempDir
    private Path folder;

    private TestMembers members;
    private Path input;

    @BeforeEach
    void open() throws Exception {
        members = new TestMembers(folder, slots(1), slots(0), slots(0));
        input = Files.createDirectory(folder.resolve("input"));
        Files.setPosixFilePermissions(
                Files.writeString(input.resolve("run"), "#!/bin/sh\nsort names >sorted"),
                PosixFilePermissions.fromString("rwx------"));
        Files.writeString(input.resolve("names"), "b\na\n");
    }

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void job_input_and_result_files_survive_members_leaving_and_the_trimming_of_the_job_history() throws Exception {
        members.scheduler(0).resize(slots(0));
        JobSpec spec = JobSpec.of("./run").id("sort");
        Job queued = members.submit(1, spec, input);
        assertEquals(queued.index(), members.submit(2, spec, input).index(), "the same again is the same job");
        Files.writeString(input.resolve("names"), "others");
        assertEquals(
                SchedulerError.ID_TAKEN,
                refusal(() -> members.submit(2, spec, input)).errorCode());
        members.leave(1);

        members.scheduler(0).resize(new Capacity(1, true, 1, 0));
        assertEquals(SUCCEEDED, get(members.at(2).finished("sort")).state());
        for (String id : List.of("later", "last")) {
            get(members.at(2).submit(JobSpec.of("true").id(id)));
            get(members.at(2).finished(id));
        }
        AWAIT.until("one is forgotten", () -> get(members.at(2).job("later")).isEmpty());
        members.leave(0);

        assertEquals(
                "a\nb\n",
                Files.readString(members.fetch("sort", folder.resolve("result")).resolve("sorted")));
    }

    @Test
    void job_input_is_rejected_if_it_is_too_large_links_to_outside_or_cannot_be_stored_twice() throws Exception {
        JobSpec spec = JobSpec.of("true");
        members.scheduler(2).resize(new Capacity(0, true, true, 50, 0, 1000, Duration.ZERO));
        assertTrue(refusal(() -> members.submit(2, spec, input)).detail().contains("larger than the 1000 bytes"));

        members.scheduler(1).resize(FULL_DISK);
        members.scheduler(2).resize(FULL_DISK);
        assertTrue(refusal(() -> members.submit(0, spec, input)).detail().contains("1 of 2 copies"));

        Files.createSymbolicLink(input.resolve("secret"), Path.of("../secret"));
        assertTrue(refusal(() -> members.submit(0, spec, input)).detail().contains("'secret' is a link"));
        assertEquals(List.of(), get(members.at(0).jobs()));
        AWAIT.until(
                "nothing is left",
                () -> folder.resolve("a/checkpoints-work").toFile().list().length == 0);
    }

    private static RejectedException refusal(Executable submission) {
        return (RejectedException)
                assertThrows(CompletionException.class, submission).getCause();
    }

    @Test
    void job_result_is_archived_despite_a_full_disk_an_unreadable_file_and_an_outside_link() throws Exception {
        String line = "seq 300000 >answer; chmod 0 answer; ln -s /etc/hosts hosts; until [ -e " + folder
                + "/go ]; do sleep 0.05; done";
        get(members.at(2).submit(JobSpec.shell("echo up; " + line).id("odd")));
        AWAIT.until(
                "it runs",
                () -> get(members.at(0).output("odd"))
                        .filter(output -> output.total() > 0)
                        .isPresent());
        members.scheduler(0).resize(TestMembers.withoutRoomForArchives(folder));
        Files.createFile(folder.resolve("go"));

        Job job = get(members.at(2).finished("odd"));
        assertEquals(SUCCEEDED, job.state());
        assertTrue(job.detail().contains("its result lacks 'hosts'"), job.detail());
        members.await(
                "odd",
                "has moved away",
                found -> found.archives().get(0).holders().equals(List.of("b", "c")));
        AWAIT.until(
                "its directory is deleted",
                () -> folder.resolve("a/attempts-work").toFile().list().length == 0);
        assertEquals(
                300_000,
                Files.readAllLines(
                                members.fetch("odd", folder.resolve("result")).resolve("answer"))
                        .size());
    }

    @Test
    void jobs_are_paused_while_the_disk_is_full() throws Exception {
        Path ballast = folder.resolve("a/attempts-work/ballast");
        Capacity roomy = new Capacity(1, true, 50, 1 << 20);
        members.scheduler(0).resize(roomy);
        Path go = folder.resolve("go");
        get(members.at(2)
                .submit(JobSpec.shell("echo up; until [ -e " + go + " ]; do sleep 0.05; done")
                        .id("big")));
        AWAIT.until(
                "it runs",
                () -> get(members.at(0).output("big"))
                        .filter(output -> output.total() > 0)
                        .isPresent());
        AWAIT.until("there is a ballast", () -> ballast.toFile().length() == 1 << 18);

        members.scheduler(0).resize(FULL_DISK);

        members.await("big", "says so", job -> job.detail().startsWith("paused on a, because the disk is full"));
        assertTrue(members.scheduler(0).refusal().orElseThrow().startsWith("its jobs are paused"));
        AWAIT.until("it is stopped", () -> !Files.exists(ballast) && isStopped(go.toString()));
        Files.createFile(go);
        members.scheduler(0).resize(roomy);
        assertEquals(SUCCEEDED, get(members.at(2).finished("big")).state());
    }

    private static boolean isStopped(String argument) {
        return ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().commandLine().orElse("").contains(argument))
                .anyMatch(process -> {
                    try {
                        return Files.readString(Path.of("/proc/" + process.pid() + "/stat"))
                                .contains(") T ");
                    } catch (IOException hasEnded) {
                        return false;
                    }
                });
    }

    @Test
    void at_most_once_job_is_marked_as_lost_at_a_planned_stop_and_keeps_its_files() throws Exception {
        get(members.at(2)
                .submit(JobSpec.shell("trap 'echo 1 >partial; exit 0' TERM; echo up; sleep 1000 & wait")
                        .id("once")));
        AWAIT.until(
                "it runs",
                () -> get(members.at(0).output("once"))
                        .filter(output -> output.total() > 0)
                        .isPresent());

        members.handOver(0, Duration.ofMinutes(1));

        assertEquals(LOST, get(members.at(2).finished("once")).state());
        assertTrue(Files.exists(members.fetch("once", folder.resolve("result")).resolve("partial")));
    }

    @Test
    void member_declines_a_job_that_it_cannot_run_and_reports_the_reason() throws Exception {
        Path project = folder.resolve("project");
        Map<String, JobSpec> jobs = Map.of(
                "it has no directory",
                        JobSpec.of("true").directory(project.toString()).id("directory"),
                "it has no program", JobSpec.of(project + "/run").id("program"));
        jobs.values().forEach(spec -> get(members.at(2).submit(spec)));
        get(members.at(2).submit(JobSpec.of("true").id("later")));
        get(members.at(2).finished("later"));
        jobs.forEach((why, spec) ->
                members.await(spec.id(), "is declined", job -> job.detail().contains("declined by a: " + why)));

        Files.writeString(input.resolve("run"), "#!/bin/sh");
        Files.move(input, project);

        jobs.values()
                .forEach(spec -> assertEquals(
                        SUCCEEDED, get(members.at(2).finished(spec.id())).state()));
    }

    @Test
    void failure_to_start_a_job_does_not_use_up_one_of_its_attempts() throws Exception {
        Path attempts = folder.resolve("a/attempts-work");
        members.scheduler(0).resize(slots(0));
        Job queued = get(members.at(2).submit(JobSpec.of("true").id("once")));
        // Make the next starts fail, by creating files with the names of their folders.
        for (int later = 1; later < 20; later++) {
            Files.createFile(attempts.resolve("once." + (queued.index() + later)));
        }

        members.scheduler(0).resize(slots(1));
        members.await(
                "once",
                "is given back",
                job -> job.attempt().filter(Job.Attempt::returned).isPresent());
        members.scheduler(1).resize(slots(1));

        Job job = get(members.at(2).finished("once"));
        assertEquals(
                List.of(SUCCEEDED, 1),
                List.of(job.state(), job.attempt().orElseThrow().number()));
    }
}
