package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example command from each model's guide, and kills a member halfway through. */
@Tag("full")
class GuideExamplesTest {

    private final Path output;

    GuideExamplesTest(@TempDir Path folder) {
        output = folder.resolve("output");
    }

    @Test
    void control_example_installs_every_version_once_and_in_order_although_a_member_is_killed() throws Exception {
        String result = runAndKill("control", "runs 10.0");

        assertEquals(
                IntStream.rangeClosed(1, 20).mapToObj(major -> major + ".0").toList(), List.of(result.split(" ")));
    }

    @Test
    void database_example_sells_and_bills_every_seat_once_although_a_member_is_killed() throws Exception {
        String result = runAndKill("database", "sees 150 seats sold");

        int sold = 0;
        for (MatchResult bill : find("paid (\\d+) for (\\d+) seats", result)) {
            int seats = Integer.parseInt(bill.group(2));
            assertEquals(10 * seats, Integer.parseInt(bill.group(1)), result);
            sold += seats;
        }
        assertEquals(300, sold, result);
    }

    @Test
    void member_processes_exit_when_the_example_command_is_killed() throws Exception {
        try (NodeProcess command = start("database")) {
            awaitOutput("kill -9");
            assertEquals(3, command.process().children().count());
        }

        Await.until("the end of the members", () -> members().isEmpty(), this::printed);
    }

    @Test
    void memory_example_computes_the_same_temperature_as_a_sequential_program() throws Exception {
        double[] rod = new double[32];
        rod[0] = 100;
        for (int step = 0; step < 300; step++) {
            double[] before = rod.clone();
            for (int cell = 1; cell <= 30; cell++) {
                rod[cell] = (before[cell - 1] + before[cell + 1]) / 2;
            }
        }

        assertEquals("the middle has " + rod[16] + " degrees", runAndKill("memory", "computed step 150"));
        assertEquals(1, find("member-0 computed step 100", printed()).size(), "the replacement started over");
    }

    @Test
    void equilibrium_example_never_trims_a_record_that_a_reader_still_needs() throws Exception {
        assertEquals("all 2000 records can be deleted", runAndKill("equilibrium", "read 1000,"));

        Map<String, Long> lastStarts = new HashMap<>();
        find("(member-\\d) starts after record (\\d+)", printed())
                .forEach(line -> lastStarts.put(line.group(1), Long.parseLong(line.group(2))));
        assertTrue(lastStarts.getOrDefault("member-0", 0L) >= 1000, "a frozen position was lost: " + printed());
        List<MatchResult> trims = find("(member-\\d) read (\\d+), froze (.*), can trim (\\d+)", printed());
        assertTrue(trims.size() >= 5, printed());
        for (MatchResult trim : trims) {
            Map<String, Long> frozen = new HashMap<>();
            find("(member-\\d)=(\\d+)", trim.group(3))
                    .forEach(entry -> frozen.put(entry.group(1), Long.parseLong(entry.group(2))));
            assertEquals(Long.valueOf(trim.group(2)), frozen.get(trim.group(1)), trim.group());
            long trimmed = Long.parseLong(trim.group(4));
            lastStarts.forEach((reader, start) ->
                    assertTrue(trimmed <= Math.max(start, frozen.getOrDefault(reader, 0L)), trim.group()));
        }
    }

    @Test
    void unknown_example_name_fails_and_lists_the_known_names() throws Exception {
        ConsortScript.run("example", "databse").expect(1).prints("database");
    }

    /**
     * Runs a guide's example and kills the bootstrap node when it prints the text {@code halfway}. Returns the result,
     * which all members must have printed.
     */
    private String runAndKill(String guide, String halfway) throws Exception {
        try (NodeProcess command = start(guide)) {
            awaitOutput("member-0 " + halfway);
            members().get(0).destroyForcibly();
            Await.until("the end of the example", () -> !command.process().isAlive(), this::printed);
            assertEquals(0, command.process().exitValue(), printed());
        }
        assertTrue(printed().contains("member-0 was killed"), printed());
        assertEquals(List.of(), members());
        List<String> results = find("member-\\d result: (.*)", printed()).stream()
                .map(line -> line.group(1))
                .toList();
        assertEquals(List.of(results.get(0), results.get(0), results.get(0)), results);
        return results.get(0);
    }

    private NodeProcess start(String guide) throws Exception {
        String text = Files.readString(Path.of("../../docs/guide", guide + ".md"));
        List<MatchResult> commands = find("(?m)^distribution/consort (example .*)", text);
        assertFalse(commands.isEmpty(), "the guide has no command");
        return ConsortScript.program(List.of(commands.get(0).group(1).split(" ")))
                .env("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + output.getParent())
                .outputTo(output)
                .start();
    }

    /**
     * Returns the member processes that are still running, oldest first. Zombie processes have no command and are
     * filtered out.
     */
    private List<ProcessHandle> members() throws Exception {
        return find("is process (\\d+)", printed()).stream()
                .map(line -> ProcessHandle.of(Long.parseLong(line.group(1))))
                .flatMap(Optional::stream)
                .filter(process -> process.info().command().isPresent())
                .toList();
    }

    private void awaitOutput(String text) throws Exception {
        Await.until(text, () -> printed().contains(text), this::printed);
    }

    private String printed() throws Exception {
        return Files.readString(output);
    }

    private static List<MatchResult> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().toList();
    }
}
