package org.consort.scheduler.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.CheckpointStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads a job's row as release 0.1 wrote it. Never change this row: if this test fails, a user's upgrade would fail
 * too.
 */
class FrozenJobsTest {

    private static final String ROW = """
            after=prepare
            attempt.cancelled=false
            attempt.incarnation=7
            attempt.incarnations.b=7
            attempt.member=b
            attempt.number=2
            attempt.returned=false
            attempt.slots.b=4
            attempt.started=2004-08-01T12\\:00\\:01Z
            attempt.token=9
            attempts=5
            checkpoint=state.cpt
            command.0=gmx
            command.1=mdrun
            copies=2
            ended=2004-08-01T12\\:00\\:02Z
            environment.LANG=C
            exit=3
            limit.memory=1073741824
            limit.output=4096
            limit.time=PT1H
            place=8
            ranks=4
            state=failed
            submitted=2004-08-01T12\\:00\\:00Z
            target.zone=east
            why=exit code 3
            """;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Database database;
    private JobTable table;

    @BeforeEach
    void createTable() {
        database = consort.group("a").get(Database.class);
        table = new JobTable(consort.group("a"));
        table.prepared().join();
    }

    private void put(String id, String row) {
        database.submit(Transaction.builder()
                        .put(JobTable.JOBS, Key.of(id), row.getBytes(UTF_8))
                        .build())
                .join();
    }

    @Test
    void job_row_written_by_consort_0_1_keeps_every_field_when_read_and_rewritten() {
        put("md", ROW);

        Job job = table.known("md").orElseThrow().job();

        assertEquals(fields(ROW), fields(new String(JobText.write(job), UTF_8)));
    }

    private static Set<String> fields(String row) {
        return row.lines().filter(line -> !line.startsWith("#")).collect(Collectors.toSet());
    }

    @Test
    void files_are_kept_for_a_job_whose_row_was_written_by_a_later_consort_version(@TempDir Path data)
            throws IOException {
        put("md", ROW.replace("state=failed", "state=suspended"));
        Path attempts = data.resolve("attempts");
        for (String id : List.of("md", "deleted")) {
            Files.createDirectories(attempts.resolve(id + "." + table.revision()));
        }
        AttemptFolders folders = new AttemptFolders(attempts);

        folders.sweep(table, new CheckpointStore(data.resolve("archives")), "a");

        assertEquals(Set.of("md"), folders.jobs());
    }
}
