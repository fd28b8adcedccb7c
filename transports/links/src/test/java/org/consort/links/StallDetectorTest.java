package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conditions under which a link that makes no progress is closed or kept. */
class StallDetectorTest {

    private final FakeNetwork network = new FakeNetwork();
    private final List<String> givenUp = new ArrayList<>();
    private final StallDetector detector = new StallDetector(network, network::dial, givenUp::add);

    private void cutFor(long millis) {
        network.isCut = true;
        detector.sent();
        network.run(millis);
        network.isCut = false;
    }

    @Test
    void a_link_that_makes_progress_is_not_probed() {
        for (int i = 0; i < 50; i++) {
            detector.sent();
            network.run(200);
            detector.progressed();
        }
        network.run(60_000);

        assertEquals(List.of(), network.attempts);
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 1200, 2100})
    void stalled_link_is_replaced_as_soon_as_the_network_recovers(int millis) {
        cutFor(millis);
        assertEquals(List.of(), givenUp);
        network.run(101);

        assertEquals(1, givenUp.size());
        assertEquals(List.of(), network.open());
    }

    @Test
    void link_is_closed_if_the_network_stays_down() {
        cutFor(60_000);

        assertEquals(List.of("the peer's machine has not answered for 2000 ms"), givenUp);
        assertEquals(StallDetector.PROBE_LIMIT, network.attempts.size());
        assertEquals(List.of(), network.open());
    }

    @Test
    void a_link_survives_the_loss_of_two_probes() {
        cutFor(400);
        network.run(9_000);

        assertEquals(List.of(), givenUp);
    }

    @Test
    void a_paused_peer_keeps_its_link_and_is_probed_once_a_second() {
        detector.sent();
        network.run(9_000);

        assertEquals(List.of(), givenUp);
        assertEquals(9, network.attempts.size());
    }

    @Test
    void link_is_closed_if_probes_get_through_but_data_does_not() {
        detector.sent();
        network.run(60_000);

        assertEquals(List.of("the peer's machine answers, but the peer has received nothing for about 10 s"), givenUp);
        assertEquals(List.of(), network.open());
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 900})
    void link_on_a_slow_network_is_kept(int roundTripMillis) {
        network.roundTripMillis = roundTripMillis;
        for (int i = 0; i < 10; i++) {
            detector.sent();
            network.run(6_000);
            detector.progressed();
        }

        assertEquals(List.of(), givenUp);
    }

    @Test
    void pause_of_the_local_process_is_not_mistaken_for_a_stall_and_the_link_is_kept() {
        cutFor(260);
        network.skip(10_000);
        network.run(5_000);

        assertEquals(List.of(), givenUp);
    }

    @Test
    void single_stale_progress_report_does_not_keep_a_stalled_link_open() {
        cutFor(1500);
        detector.progressed();
        network.run(101);

        assertEquals(1, givenUp.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void link_that_makes_progress_is_kept_even_if_no_probe_gets_through(int reports) {
        network.isCut = true;
        detector.sent();
        for (int i = 0; i < reports; i++) {
            network.run(700);
            detector.progressed();
        }
        network.run(60_000);

        assertEquals(List.of(), givenUp);
        assertEquals(List.of(), network.open());
    }

    @Test
    void refused_probe_alone_does_not_close_the_link() {
        network.refuses = true;
        detector.sent();
        network.run(9_000);

        assertEquals(List.of(), givenUp);
        assertTrue(network.attempts.size() <= 9, "probes: " + network.attempts.size());
    }
}
