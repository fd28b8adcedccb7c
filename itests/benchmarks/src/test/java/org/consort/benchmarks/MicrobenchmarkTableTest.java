package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MicrobenchmarkTableTest {

    private static final String HEADER =
            "\"Benchmark\",\"Mode\",\"Threads\",\"Samples\",\"Score\",\"Score Error (99.9%)\",\"Unit\",\"Param: bytes\"";

    @TempDir
    private Path folder;

    private void result(String name, double quick, double slow) throws IOException {
        Files.write(
                folder.resolve(name + ".csv"),
                List.of(
                        HEADER,
                        "\"org.consort.ring.Frames.quick\",\"avgt\",1,5," + quick + ",0.1,\"ns/op\",128",
                        "\"org.consort.ring.Frames.quick:gc.alloc.rate.norm\",\"avgt\",1,5,48.0,0.1,\"B/op\",128",
                        "\"org.consort.ring.Frames.slow\",\"avgt\",1,5," + slow + ",0.1,\"ns/op\",128",
                        "\"org.consort.ring.Frames.slow:gc.alloc.rate.norm\",\"avgt\",1,5,0.0,0.1,\"B/op\",128"));
    }

    @Test
    void benchmark_that_is_slower_in_every_round_is_marked_as_slower() throws IOException {
        double[][] rounds = {{10, 100, 11, 130}, {20, 200, 19, 240}, {10, 100, 14, 125}};
        for (int i = 0; i < rounds.length; i++) {
            result("base-" + i, rounds[i][0], rounds[i][1]);
            result("now-" + i, rounds[i][2], rounds[i][3]);
        }
        List<String> lines = MicrobenchmarkTable.compare(folder);
        assertEquals(2, lines.size());
        assertTrue(lines.get(0).startsWith("Frames.quick 128 "), lines.get(0));
        assertTrue(lines.get(0).endsWith("takes 1.10 times as long"), lines.get(0));
        assertTrue(lines.get(1).endsWith("takes 1.25 times as long SLOWER"), lines.get(1));
    }

    @Test
    void results_without_a_baseline_are_printed_without_a_comparison() throws IOException {
        result("now-1", 10, 100);
        assertTrue(MicrobenchmarkTable.compare(folder).get(0).matches("Frames.quick 128 +10.0 ns +48 B"));
        assertFalse(MicrobenchmarkTable.compare(folder).toString().contains("SLOWER"));
    }
}
