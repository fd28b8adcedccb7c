package org.consort.host.admission.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.consort.View;
import org.consort.host.admission.policy.Unheard;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.junit.jupiter.api.Test;

class SeedsTest {

    private static final Unheard WAITS_FOR_B = new Unheard(Set.of("b"), Set.of(Unheard.Doubt.SILENT_SEED));

    private final Seeds seeds = new Seeds(() -> List.of("127.0.0.1:7800"), "a", 0, View.Policy.MAJORITY);

    /** For example, the seed is "localhost" while the node listens on 127.0.0.1. */
    @Test
    void node_recognizes_itself_as_the_first_seed_under_another_host_name() {
        seeds.configure(List.of("localhost:7800"), Map.of());
        seeds.newRound(0);
        seeds.refused("localhost:7800", ConnectFailure.SELF, "this node");

        assertTrue(seeds.isFirst());
    }

    @Test
    void node_that_has_told_a_peer_that_it_will_not_bootstrap_waits_for_the_next_round() {
        seeds.configure(List.of("127.0.0.1:7800", "b:7800"), Map.of());
        seeds.newRound(0);
        seeds.refused("b:7800", ConnectFailure.SILENT, "no route");
        assertEquals(false, haveAllAnswered());
        assertEquals(false, seeds.mayBootstrap());

        seeds.refused("b:7800", ConnectFailure.NOBODY, "");
        assertEquals(false, haveAllAnswered());

        seeds.newRound(0);
        seeds.refused("b:7800", ConnectFailure.NOBODY, "");
        assertEquals(true, haveAllAnswered());
    }

    /** A restarted container gets a new address each time, so stale addresses accumulate. */
    @Test
    void stale_candidate_addresses_are_evicted_to_make_room_for_new_addresses() {
        seeds.configure(List.of("127.0.0.1:7800"), Map.of());
        List<String> gone = IntStream.range(0, 300)
                .mapToObj(i -> "10.0.0.1:" + (10_000 + i))
                .toList();
        gone.forEach(seeds::addCandidate);
        for (int round = 0; round < 10; round++) {
            seeds.newRound(0);
            gone.forEach(address -> seeds.refused(address, ConnectFailure.NOBODY, ""));
        }

        assertTrue(seeds.addCandidate("10.0.0.2:7800").isPresent());
        assertTrue(seeds.at("127.0.0.1:7800").isPresent());
    }

    /** A pod with a wrong secret must not bootstrap an empty group and become ready. */
    @Test
    void last_survivor_stops_waiting_for_a_silent_seed_but_not_for_one_that_denies_access() {
        assertEquals(Unheard.NOBODY, unheardUnderLastSurvivor(ConnectFailure.SILENT));
        assertEquals(WAITS_FOR_B, unheardUnderLastSurvivor(ConnectFailure.DENIED));
    }

    private static Unheard unheardUnderLastSurvivor(ConnectFailure failure) {
        return search(lastSurvivor(), failure, 0, 10_000);
    }

    /**
     * If there is no route to the address, each connection attempt fails immediately, so many rounds pass in a short
     * time.
     */
    @Test
    void last_survivor_stops_waiting_for_a_seed_after_a_time_and_not_after_many_quick_rounds() {
        Seeds lookedUp = lastSurvivor();
        assertEquals(WAITS_FOR_B, search(lookedUp, ConnectFailure.SILENT, 0, 7_000));
        assertEquals(Unheard.NOBODY, search(lookedUp, ConnectFailure.SILENT, 7_000, 10_000));
    }

    @Test
    void time_in_which_a_seed_denied_access_does_not_shorten_the_wait_for_it_once_it_is_silent() {
        Seeds lookedUp = lastSurvivor();
        search(lookedUp, ConnectFailure.DENIED, 0, 20_000);
        assertEquals(WAITS_FOR_B, search(lookedUp, ConnectFailure.SILENT, 20_000, 22_000));
    }

    @Test
    void last_survivor_keeps_waiting_for_a_former_member_that_is_a_seed_and_denies_access() {
        Seeds lookedUp = lastSurvivor();
        lookedUp.addCandidate("b:7800");
        assertEquals(WAITS_FOR_B, search(lookedUp, ConnectFailure.DENIED, 0, 20_000));
    }

    private static Seeds lastSurvivor() {
        return new Seeds(() -> List.of("a:7800"), "a", 1, View.Policy.LAST_SURVIVOR);
    }

    /**
     * Runs ten discovery rounds per second, in each of which the connection to b fails with the given failure. Returns
     * the nodes that are still awaited.
     */
    private static Unheard search(Seeds lookedUp, ConnectFailure failure, long fromMillis, long untilMillis) {
        lookedUp.configure(List.of("a:7800", "b:7800"), Map.of());
        for (long millis = fromMillis; millis < untilMillis; millis += 100) {
            lookedUp.newRound(millis * 1_000_000);
            lookedUp.refused("b:7800", failure, "");
        }
        return lookedUp.unheard(Set.of("b"), Set.of());
    }

    private boolean haveAllAnswered() {
        return seeds.unheard(Set.of(), Set.of()).equals(Unheard.NOBODY);
    }
}
