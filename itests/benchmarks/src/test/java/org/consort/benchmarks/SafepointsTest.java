package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class SafepointsTest {

    @TempDir
    Path folder;

    /** A program that is stopped at a safepoint at least once. */
    static final class Collecting {

        public static void main(String[] arguments) {
            System.gc();
        }
    }

    @Test
    void safepoint_log_of_the_current_jdk_is_parsed() throws Exception {
        Path file = folder.resolve("stops");
        long before = System.nanoTime();
        Program.java(List.of(Safepoints.flag(file)), Collecting.class).run().expect(0);

        ResultLine stopped = Safepoints.between(List.of(file), before, System.nanoTime());

        assertTrue(stopped.number("stopped_max_ms") > 0, () -> stopped + " from " + file);
        assertTrue(stopped.number("stopped_ms") >= stopped.number("stopped_max_ms"), stopped::toString);
    }

    @Test
    void longest_pause_and_largest_total_pause_per_jvm_include_only_safepoints_in_the_interval() throws Exception {
        Path one = Files.write(
                folder.resolve("one"),
                List.of(
                        "[999ns] Safepoint \"ICBufferFull\", Time since last: 9 ns, Reaching safepoint: 1 ns, Cleanup: 1 ns, At safepoint: 1 ns, Total: 70000000 ns",
                        "[1000ns] Safepoint \"G1CollectForAllocation\", Time since last: 9 ns, Reaching safepoint: 1 ns, Cleanup: 1 ns, At safepoint: 1 ns, Total: 2000000 ns",
                        "[1500ns] Safepoint \"Cleanup\", Time since last: 9 ns, Reaching safepoint: 1 ns, Cleanup: 1 ns, At safepoint: 1 ns, Total: 3000000 ns"));
        Path other = Files.write(
                folder.resolve("other"),
                List.of(
                        "[2000ns] Safepoint \"G1CollectForAllocation\", Time since last:          9 ns, Reaching safepoint:  1 ns, At safepoint:  1 ns, Leaving safepoint:  1 ns, Total:    4000000 ns, Threads:  0 runnable, 30 total",
                        "[2001ns] Safepoint \"Exit\", Total: 80000000 ns",
                        "[2001n"));

        assertEquals(
                "stopped_ms=5.0 stopped_max_ms=4.0",
                Safepoints.between(List.of(one, other), 1000, 2000).toString());
    }
}
