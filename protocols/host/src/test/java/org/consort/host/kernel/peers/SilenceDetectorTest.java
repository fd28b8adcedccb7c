package org.consort.host.kernel.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class SilenceDetectorTest {

    private static final MemberId PEER = new MemberId("peer", 1);

    private static final MemberId OTHER = new MemberId("other", 2);

    private final List<String> heard = new ArrayList<>();
    private final SilenceDetector detector =
            new SilenceDetector(1000, 100, (member, suspected, why) -> heard.add(suspected ? "suspect" : "trust"));
    private final SilenceDetector.Liveness sign = detector.watch(PEER, 0);
    private long now;

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            now += 100;
            detector.tick(now, 0);
        }
    }

    @Test
    void silent_peer_is_suspected_after_the_timeout_and_trusted_again_at_the_first_sign_of_life() {
        ticks(10);
        assertEquals(List.of(), heard);
        ticks(1);
        assertEquals(List.of("suspect"), heard);
        sign.alive();
        ticks(1);
        assertEquals(List.of("suspect", "trust"), heard);
    }

    @Test
    void pause_of_the_local_process_does_not_count_as_silence_of_a_peer() {
        ticks(5);
        now += 50_000;
        detector.tick(now, 49_900);
        ticks(4);
        assertEquals(List.of(), heard);
        assertEquals(1, detector.ownPauses());
        ticks(10);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void pause_that_a_peer_has_announced_does_not_count_as_silence() {
        detector.announced(PEER, 5_000, now);
        ticks(55);
        assertEquals(List.of(), heard);
        ticks(10);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void grace_period_of_a_paused_peer_lasts_until_one_timeout_after_its_pause() {
        detector.announced(PEER, 0, now);

        assertTrue(detector.isInGracePeriod(PEER, now + 999));
        assertFalse(detector.isInGracePeriod(PEER, now + 1_000));
    }

    @Test
    void timeout_grows_with_the_observed_gaps_between_signs_of_life() {
        for (int i = 0; i < 5; i++) {
            ticks(8);
            sign.alive();
            ticks(1);
        }
        heard.clear();
        ticks(20);
        assertEquals(List.of(), heard, "gaps of 900 were usual, 2000 is not yet too long");
        ticks(20);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void timeouts_of_all_peers_restart_when_the_first_peer_returns_after_an_outage() {
        SilenceDetector.Liveness other = detector.watch(OTHER, 0);
        ticks(9);
        other.alive();
        ticks(11);
        assertEquals(List.of(), heard);
        other.alive();
        ticks(1);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void members_that_fell_silent_together_are_suspected_together() {
        detector.watch(OTHER, 0).alive();
        ticks(1);
        ticks(10);
        assertEquals(List.of(), heard);
        ticks(1);
        assertEquals(List.of("suspect", "suspect"), heard);
    }

    @Test
    void outages_of_other_peers_do_not_delay_suspecting_a_peer_that_fell_silent_earlier() {
        SilenceDetector.Liveness other = detector.watch(OTHER, 0);
        ticks(3);
        other.alive();
        ticks(6);
        other.alive();
        ticks(2);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void timeout_of_a_dead_peer_restarts_only_once_when_other_peers_return_one_by_one() {
        SilenceDetector.Liveness other = detector.watch(OTHER, 0);
        SilenceDetector.Liveness third = detector.watch(new MemberId("third", 3), 0);
        ticks(9);
        other.alive();
        ticks(9);
        other.alive();
        third.alive();
        ticks(3);
        assertEquals(List.of("suspect"), heard);
    }

    @Test
    void announced_pause_of_one_peer_does_not_delay_suspecting_another_peer() {
        detector.watch(OTHER, 0);
        detector.announced(OTHER, 50_000, now);
        ticks(11);
        assertEquals(List.of("suspect"), heard);
    }
}
