package org.consort.benchmarks.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.consort.benchmarks.CompilerLoad;
import org.consort.benchmarks.RunFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the selection of rows, the order of the measurements and the table, with sides that report given costs. */
class FeatureRunTest {

    @TempDir
    Path folder;

    private final List<String> events = new ArrayList<>();
    private boolean succeeded;

    /** Runs rows, and returns the cells of the table's lines below its header. */
    private List<List<String>> run(List<String> words, Row... rows) {
        FeaturePlan plan = FeaturePlan.of(words);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        succeeded = new FeatureRun(
                        plan, new RunFolders(folder, folder), new PrintStream(out, true, StandardCharsets.UTF_8))
                .run(plan.select(List.of(new Section(plan.stack(), List.of(rows)))));
        List<List<String>> lines = out.toString(StandardCharsets.UTF_8)
                .lines()
                .map(line -> Stream.of(line.substring(1).split("(?<!\\\\)\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
        lines.forEach(line -> assertEquals(lines.get(0).size(), line.size(), line::toString));
        return lines.subList(2, lines.size());
    }

    /** Returns a side whose operations take these times in successive measurements. */
    private Side taking(String name, double... nanos) {
        return new Side(name, trial -> {
            trial.closeLater(() -> events.add("close " + name));
            var times = Arrays.stream(nanos).iterator();
            return time -> {
                events.add(name);
                return Sample.timed(1, times.nextDouble(), 50);
            };
        });
    }

    private static Side growing(IntFunction<Integer> nanosOfSize) {
        return new Side("growing", trial -> time -> Sample.timed(1, nanosOfSize.apply(trial.size()), 0));
    }

    private static Row row(Input input, Side consort, Side other) {
        return new Row("feature", input, 1, consort, other);
    }

    @Test
    void sides_take_turns_and_the_ratio_compares_their_medians() {
        var lines = run(List.of(), row(Input.bytes(8), taking("a", 4000, 2000, 90_000), taking("b", 1000, 2000, 1000)));

        assertEquals(List.of("a", "b", "a", "b", "a", "b", "close b", "close a"), events);
        assertEquals(
                List.of(List.of(
                        "feature",
                        "8 B",
                        "1",
                        "250,000/s",
                        "50.0",
                        "b",
                        "1,000,000/s",
                        "50.0",
                        "4.0 (1.0 to 90.0)",
                        "-, -")),
                lines);
        assertTrue(succeeded);
    }

    @Test
    void growth_is_emphasized_only_if_it_exceeds_that_of_the_work() {
        Side linear = growing(size -> size);
        Side constant = growing(size -> 1);

        var lines = run(
                List.of("growth=yes"),
                row(Input.touched("%d", 5), linear, constant),
                row(Input.untouched("%d", 5), linear, constant),
                row(Input.bytes(50).nearLimit(), linear, growing(size -> Math.max(size, 25))),
                row(Input.fixed("none"), constant, constant));

        assertEquals(
                List.of(
                        List.of("10", "10.0", "1.0"),
                        List.of("1", "**10.0**", "1.0"),
                        List.of("10, from a tenth", "10.0", "2.0"),
                        List.of("no size", "-", "-")),
                lines.stream().map(line -> line.subList(10, 13)).toList());
    }

    @Test
    void a_missing_program_is_named_and_consort_is_still_measured() {
        Side absent = Side.of("peer", trial -> {
            MissingProgramException.check("no-such-program", "its-package");
            return (caller, round) -> {};
        });

        var line = run(List.of("runs=1"), row(Input.bytes(8), taking("a", 1000), absent))
                .get(0);

        assertEquals("1,000,000/s", line.get(3));
        assertEquals("not measured: no-such-program is not installed (package its-package)", line.get(6));
        assertEquals("-", line.get(8));
        assertTrue(succeeded);
    }

    @Test
    void a_failed_operation_is_shown_and_fails_the_run_after_the_other_rows() {
        Side broken = Side.consort(trial -> (caller, round) -> {
            throw new IllegalStateException("a|b\nc");
        });

        var lines = run(
                List.of("runs=1", "meas=1"),
                row(Input.bytes(8), broken, taking("b", 1000)),
                row(Input.bytes(8), taking("a", 1000), taking("b", 1000)));

        assertEquals(
                "failed: java.lang.IllegalStateException: a\\|b c", lines.get(0).get(3));
        assertEquals("1.0", lines.get(1).get(8));
        assertFalse(succeeded);
    }

    @Test
    void a_sample_counts_the_operations_of_all_callers_and_rounds_continue() throws Exception {
        AtomicLong executions = new AtomicLong();
        int[] nextRounds = new int[3];
        Operation burst = Operation.countedAs(5, (caller, round) -> {
            assertEquals(nextRounds[caller]++, round);
            executions.incrementAndGet();
        });
        Stack stack = FeaturePlan.of(List.of()).stack();

        try (Trial trial = new Trial(new Testbed(stack, new RunFolders(folder, folder)), 0, nextRounds.length)) {
            // Each execution is charged 100 ns of processor time.
            Meter callers = new Callers(
                    burst, trial, () -> new ProcessorTime(100 * executions.get(), new CompilerLoad(Map.of())));

            assertEquals(20, callers.measure(Duration.ofMillis(1)).cpuNanos());
            assertEquals(20, callers.measure(Duration.ofMillis(1)).cpuNanos());
        }
    }

    private static List<String> names(String... words) {
        FeaturePlan plan = FeaturePlan.of(List.of(words));
        return plan.select(Catalog.of(plan)).stream()
                .flatMap(section -> section.rows().stream())
                .map(Row::name)
                .toList();
    }

    @Test
    void patterns_select_rows_whose_sizes_follow_the_options() {
        assertEquals(
                List.of("ordered.five 64 B x7", "db.put 64 B x7", "db.put 64 B x1"),
                names("db.put 64", "small=64", "five.* x7$", "callers=7"));
    }

    @Test
    void every_row_has_its_own_name() {
        List<String> names = names();

        assertEquals(names.stream().distinct().toList(), names);
    }

    @Test
    void invalid_arguments_are_rejected() {
        for (String word : List.of("no-such-row", "(", "smal=64", "callers=0", "rows=many", "growth=true")) {
            assertThrows(IllegalArgumentException.class, () -> names(word), word);
        }
    }
}
