package org.consort.containers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the commands tell an operator about files of format 1. */
@Tag("full")
class MigrationCommandsTest {

    private static final Path FORMATS = Path.of("src/test/resources/formats");

    @TempDir
    private Path folder;

    @Test
    void doctor_accepts_a_log_of_format_2_but_not_one_that_a_node_would_refuse() throws Exception {
        homeWith("0a8d3a74e/log-frozen").run("doctor").expect(0);
        homeWith("fd3a8460/log-frozen").run("doctor").expect(1).prints("consort migrate");
        homeWith("fd3a8460/without-services").run("doctor").expect(0);
        homeWith("fd3a8460/at-the-table-limit").run("doctor").expect(1).prints("does not show its format");
    }

    @Test
    void log_without_services_is_recognized_by_its_security_level() throws Exception {
        ConsortScript.program("log", "verify", FORMATS.resolve("fd3a8460/encrypted-without-services"))
                .run()
                .expect(0)
                .prints("consort migrate");
    }

    @Test
    void log_whose_results_depend_on_its_unknown_format_is_not_exported() throws Exception {
        Path export = folder.resolve("export");

        ConsortScript.program("log", "export", FORMATS.resolve("fd3a8460/at-the-table-limit"), "--to", export)
                .run()
                .expect(1)
                .prints("does not show its format");
    }

    @Test
    void converted_backup_has_the_time_of_the_old_file() throws Exception {
        String taken = "2020-02-03T04:05:06Z";
        Path old = Files.copy(FORMATS.resolve("fd3a8460/backup"), folder.resolve("old"));
        Files.setLastModifiedTime(old, FileTime.from(Instant.parse(taken)));

        ConsortScript.program("migrate", old, "--to", folder.resolve("new"))
                .run()
                .expect(0)
                .prints(taken);
    }

    private TestHome homeWith(String log) throws Exception {
        TestHome home = TestHome.make(folder.resolve(log), "a").get(0);
        FrozenLogFixture.copy(FORMATS.resolve(log), home.folder().resolve("data/log-" + TestHome.GROUP));
        return home;
    }
}
