package org.consort.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the demo end to end with real processes: a kill, a join, a switch to another protocol and back, and a pause. */
@Tag("full")
class DemoTest {

    @TempDir
    private Path folder;

    @Test
    void every_line_is_delivered_once_at_all_members_despite_faults_and_protocol_changes() throws Exception {
        Path input = text(3000);

        Result demo = ConsortScript.run(
                Map.of("CONSORT_OPTS", ""),
                "demo",
                "--plain",
                "--input",
                input.toString(),
                "--form-within",
                "60s",
                "--folder",
                own().toString());

        demo.expect(0)
                .prints("kill -9")
                .prints("runs on quorum; deliveries paused for")
                .prints("ok      every member switched from ring to quorum and back under load")
                .prints("rejoined")
                .prints("had not confirmed")
                .prints("all checks passed");
    }

    @Test
    void invalid_option_is_reported() throws Exception {
        ConsortScript.run("demo", "--membres", "3").expect(1).prints("unknown option '--membres'");
        ConsortScript.run("demo", "--members", "2").expect(1).prints("from 3 to 9");
        ConsortScript.run("demo", "--members", "3.5").expect(1).prints("must be an integer");
        ConsortScript.run("demo", "--input", "/nowhere").expect(1).prints("cannot read");
    }

    private Path own() {
        return folder.resolve("d");
    }

    private Path text(int lines) throws IOException {
        String text = IntStream.range(0, lines)
                .mapToObj(
                        number -> "line " + number + (number % 7 == 0 ? "" : " of a text with \u00e4 and equal lines"))
                .collect(Collectors.joining("\n"));
        return Files.writeString(folder.resolve("input.txt"), text);
    }
}
