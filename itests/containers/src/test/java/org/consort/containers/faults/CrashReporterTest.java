package org.consort.containers.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills member processes on separate hosts with {@code kill -9}. The last member needs a crash report to continue. */
@Tag("full")
class CrashReporterTest {

    @TempDir
    private Path data;

    @Test
    void last_member_continues_after_the_others_are_killed_with_the_default_data_directory() throws Exception {
        try (MultiHostGroup group = new MultiHostGroup(3, name -> List.of("-Duser.dir=" + data))) {
            group.resize(3);

            for (int host = 1; host <= 2; host++) {
                group.kill(host);
                group.awaitOneGroup();
            }
            assertTrue(Files.isDirectory(data.resolve("consort-data/n3")));
        }
    }

    @Test
    void the_last_member_blocks_and_reports_why_if_the_crash_reporter_cannot_run() throws Exception {
        String noFolder =
                "-Djava.io.tmpdir=" + Files.createFile(data.resolve("file")).resolve("folder");
        try (MultiHostGroup group =
                new MultiHostGroup(3, name -> List.of(noFolder, "-Dconsort.data=" + data.resolve(name)))) {
            group.resize(3);
            group.kill(1);
            group.awaitOneGroup();

            group.kill(2);

            group.awaitAllBlocked();
            NodeProcess last = group.member(3);
            Await.until(
                    "the reason",
                    () -> last.ask("why").matches(".*n2 are refused, but no crash report.*CONSORT-H411.*"),
                    group::states);
            assertTrue(MultiHostGroup.log(2)
                    .lines()
                    .anyMatch(line ->
                            line.matches(".*CONSORT-H411.*check java.io.tmpdir.*") && line.contains("" + data)));

            group.start(2);
            group.awaitOneGroup();
        }
    }

    /**
     * A service manager restarts the node immediately, so the crash reporter must hold neither the node's port nor its
     * data directory.
     */
    @Test
    void crash_reporter_that_cannot_reach_any_member_does_not_block_its_nodes_restart() throws Exception {
        try (MultiHostGroup group = new MultiHostGroup(2, name -> List.of("-Dconsort.data=" + data.resolve(name)))) {
            group.resize(2);
            ProcessHandle reporter =
                    group.member(2).process().children().findFirst().orElseThrow();
            group.network.disconnect(2);
            group.kill(2);

            group.start(2);

            NodeProcess restarted = group.member(2);
            Await.until(
                    "it looks for the group", () -> restarted.ask("why").contains("no member found"), group::states);
            assertTrue(reporter.isAlive());
            group.network.connect(2);
            group.awaitOneGroup();
        }
    }
}
