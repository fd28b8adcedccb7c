package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the benchmark harness works, and that Consort works over real sockets between processes. Performance is
 * not checked, because the machine may be busy.
 */
@Tag("full")
class BenchmarkSmokeTest {

    private static final String SMALL = "jvm=-Xms96m,-Xmx96m,-XX:+UseSerialGC";

    @TempDir
    Path folder;

    private ResultLine run(String... words) throws Exception {
        ResultLine line = new GroupRun(
                        RunPlan.of(List.of(words)), new RunFolders(folder.resolve("data"), folder.resolve("logs")))
                .run();
        assertEquals("same", line.text("order"), line::toString);
        assertEquals("0", line.text("bad"), line::toString);
        assertEquals("0", line.text("dups"), line::toString);
        assertEquals("0", line.text("lost"), line::toString);
        return line;
    }

    @ParameterizedTest
    @ValueSource(strings = {"consort", "consort-quorum"})
    void three_processes_deliver_all_messages_once_and_in_the_same_order(String peer) throws Exception {
        ResultLine line = run(peer, "all", "256", "3", "warm=300", "meas=1000", "window=256", SMALL);

        assertTrue(line.number("msgs_s") > 0, line::toString);
    }

    @Test
    void three_processes_hold_identical_maps_with_all_acknowledged_writes() throws Exception {
        ResultLine line =
                run("consort-quorum", "cas", "256", "3", "warm=300", "meas=1000", "threads=4", "window=2", SMALL);

        assertTrue(line.number("msgs_s") > 0, line::toString);
        assertEquals("0", line.text("refused"), line::toString);
    }

    @Test
    void reads_of_a_distributed_map_find_their_rows() throws Exception {
        ResultLine line = run("consort-api", "read", "256", "3", "warm=2000", "meas=1000", "threads=2", SMALL);

        assertTrue(line.number("msgs_s") > 0, line::toString);
        assertEquals("0", line.text("refused"), line::toString);
    }

    @Test
    void a_waiting_member_gets_the_lock_after_its_holder_is_killed() throws Exception {
        ResultLine line = run("consort-api", "handover", "100", "3", "warm=300", "threads=2", SMALL);

        assertTrue(line.number("handover_ms") > 0, line::toString);
    }

    @Test
    void protocol_changes_keep_delivery_correct_and_their_pauses_are_counted() throws Exception {
        ResultLine line = run(
                "consort-api",
                "switch",
                "256",
                "3",
                "warm=300",
                "switches=6",
                "before=2",
                "rest=20",
                "window=256",
                SMALL);

        assertEquals("6", line.text("switches"), line::toString);
        assertTrue(line.number("pause_max_ms") > 0, line::toString);
        assertTrue(line.text("own_2").startsWith("count:8,"), line::toString);
    }
}
