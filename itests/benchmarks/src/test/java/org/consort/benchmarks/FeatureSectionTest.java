package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureSectionTest {

    @Test
    void losses_are_bold_and_small_differences_count_as_equal() {
        String section = FeatureSection.of(List.of(
                "peer=consort work=all size=1024 n=3 msgs_s=900",
                "| feature | input | callers | Consort | CPU ns | peer or baseline | its result | CPU ns | ratio | JIT % |",
                "|---|---|---|---|---|---|---|---|---|---|",
                "| put | 1 B | 48 | 200/s | 5 | peer | 100/s | 9 | 0.50 (0.4 to 0.6) | 1, 21 |",
                "| put | 1 B | 1 | 1.0/s | 5 | peer | 1,200/s | 9 | 1,200 | 1, - | 10 | 1.0 | 1.0 |",
                "| get | 1 B | 1 | 100/s | 5 | peer | 110/s | 9 | 1.1 (1.0 to 1.2) | -, - |",
                "| cli | get | 1 | 100/s | 5 | other | not measured: no peer | - | - | -, - |"));

        assertEquals(
                List.of(
                        "| put | 1 B, 48 callers | 200/s | peer | 100/s | 2.0 times better \\* |",
                        "|  | 1 B | 1.0/s |  | 1,200/s | **1,200 times worse** |",
                        "| get | 1 B | 100/s |  | 110/s | about equal |",
                        "| cli | get | 100/s | other | not measured: no peer | not compared |"),
                section.lines().dropWhile(line -> !line.startsWith("| put")).toList());
    }

    @Test
    void results_without_a_table_have_no_section() {
        assertEquals("", FeatureSection.of(List.of("peer=consort work=all size=1024 n=3 msgs_s=900")));
    }
}
