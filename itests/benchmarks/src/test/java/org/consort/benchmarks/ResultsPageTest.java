package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsPageTest {

    @TempDir
    private Path folder;

    @Test
    void medians_are_shown_with_their_range_and_single_runs_are_marked() throws Exception {
        Path results = Files.write(
                folder.resolve("results"),
                List.of(
                        "# machine 2 cores, of the test",
                        "peer=consort work=all size=1024 n=3 msgs_s=900 cpu_us_op=2.0 order=same",
                        "peer=jgroups-tcp work=all size=1024 n=3 window=256 msgs_s=200 cpu_us_op=9.0 order=same",
                        "disturbed peer=jgroups-tcp work=all size=1024 n=3 window=256 msgs_s=1 cpu_us_op=9.0 order=same",
                        "peer=consort work=all size=1024 n=3 msgs_s=1100 cpu_us_op=2.0 order=same",
                        "peer=consort work=all size=1024 n=3 msgs_s=1000 cpu_us_op=2.0 alloc_b_op=40 stopped_max_ms=3.1 order=same",
                        "peer=consort work=all size=1024 n=5 msgs_s=500 cpu_us_op=4.0 order=same",
                        "peer=consort-quorum work=lat size=1024 n=3 sender=leader window=1 msgs_s=9 p50_us=60 cpu_us_op=2",
                        "peer=jgroups-tcp work=lat size=1024 n=3 window=1 msgs_s=9 p50_us=150 cpu_us_op=2",
                        "peer=consort work=all size=1024 n=3 rate=5000 msgs_s=5000 p50_us=70 cpu_us_op=2.0 order=same"));

        ResultsPage.write(results, folder);

        String page = Files.readString(folder.resolve("performance.md"));
        String picture = Files.readString(folder.resolve("performance.svg"));
        assertTrue(page.contains("one machine, 2 cores, of the test."), page);
        assertTrue(
                page.contains("| Consort, ring, in the host | 1,000 | 900 to 1,100 in 3 runs | 2.00 | 40.0 | 3.10 |"),
                page);
        assertTrue(page.contains("| JGroups SEQUENCER | 200 | one run | 9.00 |  |  | `window=256` |"), page);
        assertTrue(page.contains("| Consort, quorum, from the leader, in the host | 60.0 |"), page);
        assertTrue(page.contains("| Consort, ring, 5 members, in the host | 500 |"), page);
        assertTrue(page.contains("| Consort, ring, 5,000/s, in the host | 70"), page);
        assertTrue(page.indexOf("JGroups SEQUENCER |") < page.indexOf("Consort, ring, in the host |"), page);
        assertTrue(picture.contains("class=\"ours\"") && picture.contains(">1,000</text>"), picture);
    }

    @Test
    void network_cut_results_show_the_recovery_time_and_the_lost_writes() throws Exception {
        String cut = " work=cut size=1024 n=3 time=15000 ";
        Path results = Files.write(
                folder.resolve("results"),
                List.of(
                        "peer=consort" + cut + "wait_ms=200 back_ms=300 order=same lost=0",
                        "peer=consort" + cut + "victim=youngest drop=in wait_ms=100 back_ms=300 order=same lost=0",
                        "peer=etcd" + cut + "wait_ms=1000 back_ms=700 order=same lost=0",
                        "peer=etcd" + cut + "wait_ms=1000 back_ms=never order=same lost=2"));

        ResultsPage.write(results, folder);

        String page = Files.readString(folder.resolve("performance.md"));
        assertTrue(page.contains("| Consort, ring, youngest, drop in | 100 | one run | 300 | 0 |"), page);
        assertTrue(page.contains("| 700 (not back in 1 runs) | 2 | `time=15000` |"), page);
    }

    @Test
    void results_file_without_any_run_is_rejected() throws Exception {
        Path results = Files.writeString(folder.resolve("results"), "# nothing\n");

        assertThrows(IllegalArgumentException.class, () -> ResultsPage.write(results, folder));
    }

    @Test
    void table_has_no_empty_columns_and_states_once_what_its_runs_have_in_common() throws Exception {
        String all = " work=all size=1024 n=3 warm=40000 ";
        Path results = Files.write(
                folder.resolve("results"),
                List.of("peer=consort-api" + all + "msgs_s=500", "peer=jgroups-tcp-seq2" + all + "msgs_s=200"));

        ResultsPage.write(results, folder);

        String page = Files.readString(folder.resolve("performance.md"));
        assertTrue(page.contains("""
                | | result |
                |---|---|
                | JGroups SEQUENCER2 | 200 |
                | Consort, ring | 500 |

                One run each. Options: `warm=40000`.
                """), page);
    }

    @Test
    void page_shows_the_cpu_use_of_idle_nodes_with_their_warm_up_time() throws Exception {
        Path results = Files.write(
                folder.resolve("results"),
                List.of(
                        "peer=consort-etcd work=idle-store cpu_pct=2.0",
                        "peer=etcd work=idle-store cpu_pct=1.0",
                        "peer=consort work=idle groups=100 cpu_pct=20",
                        "peer=consort work=idle groups=100 warm=120000 cpu_pct=5",
                        "peer=jgroups work=idle groups=100 cpu_pct=8"));

        ResultsPage.write(results, folder);

        String page = Files.readString(folder.resolve("performance.md"));
        assertTrue(page.contains("| etcd | 1.0 |\n| Consort, etcd front end | 2.0 |"), page);
        assertTrue(page.contains("| Consort, ring, after 120 s | 5.0 |"), page);
        assertTrue(page.contains("| Consort, ring, after 5 s | 20.0 |"), page);
    }

    @Test
    void page_shows_warm_up_time_and_early_rate() throws Exception {
        String put = " work=put size=1024 n=3 warm=auto window=1 ";
        Path results = Files.write(
                folder.resolve("results"),
                List.of(
                        "peer=consort-api" + put + "msgs_s=300 warm_s=110 early_msgs_s=40",
                        "peer=hazelcast" + put + "msgs_s=200 warm_s=70 early_msgs_s=60",
                        "peer=consort-api" + put + "msgs_s=500 warm_s=130 early_msgs_s=60",
                        "peer=hazelcast" + put + "msgs_s=200 warm_s=70 early_msgs_s=60",
                        "peer=consort-api" + put + "protocol=quorum msgs_s=900 warm_s=90 early_msgs_s=60"));

        ResultsPage.write(results, folder);

        String page = Files.readString(folder.resolve("performance.md"));
        assertTrue(page.contains("| | result | range | warm-up, s | after 15 s, ops/s |"), page);
        assertTrue(page.contains("| Consort, ring | 400 | 300 to 500 in 2 runs | 120.0 | 50.0 |"), page);
    }
}
