package org.consort.host.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.context.HostSettings.Found;
import org.consort.host.state.RetainedState;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.junit.jupiter.api.Test;

class SeedsTest {

    private final Seeds seeds = new Seeds(() -> List.of("127.0.0.1:7800"), "a", 0);

    /** Like localhost where the node listens at 127.0.0.1. */
    @Test
    void the_first_seed_may_be_this_node_under_another_name() {
        seeds.configure(List.of("localhost:7800"), Map.of());
        seeds.newRound();
        seeds.refused("localhost:7800", ConnectFailure.SELF, "this node");

        assertTrue(seeds.mayFound(Found.AUTO, Set.of(), 0), seeds.explain(Found.AUTO));
    }

    @Test
    void a_node_that_has_told_another_one_that_it_founds_nothing_waits_for_the_next_round() {
        seeds.configure(List.of("127.0.0.1:7800", "b:7800"), Map.of());
        seeds.newRound();
        seeds.refused("b:7800", ConnectFailure.SILENT, "no route");
        assertEquals(false, seeds.mayFound(Found.AUTO, Set.of(), 0));
        assertEquals(false, seeds.founds());

        seeds.refused("b:7800", ConnectFailure.NOBODY, "");
        assertEquals(false, seeds.mayFound(Found.AUTO, Set.of(), 0));

        seeds.newRound();
        seeds.refused("b:7800", ConnectFailure.NOBODY, "");
        assertEquals(true, seeds.mayFound(Found.AUTO, Set.of(), 0));
    }

    /** Containers return at other addresses each time. */
    @Test
    void addresses_of_nodes_that_are_gone_make_room_for_others() {
        seeds.configure(List.of("127.0.0.1:7800"), Map.of());
        List<String> gone = IntStream.range(0, 300)
                .mapToObj(i -> "10.0.0.1:" + (10_000 + i))
                .toList();
        gone.forEach(seeds::seek);
        for (int round = 0; round < 10; round++) {
            seeds.newRound();
            gone.forEach(address -> seeds.refused(address, ConnectFailure.NOBODY, ""));
        }

        assertTrue(seeds.seek("10.0.0.2:7800").isPresent());
        assertTrue(seeds.at("127.0.0.1:7800").isPresent());
    }

    @Test
    void the_node_that_has_retained_most_of_the_state_continues() {
        seeds.configure(List.of("b:7800", "127.0.0.1:7800"), Map.of());
        for (long[] retained : new long[][] {{0, 0, 0}, {7, 0, 1}, {7, 7, 1}, {7, 8, 0}}) {
            seeds.newRound();
            Seeds.Seed b = seeds.at("b:7800").orElseThrow();
            b.id = Optional.of(new MemberId("b", 1));
            b.update(Seeds.Status.NOT_IN, "b is not in the group either");
            b.retained = retained[1];

            assertEquals(retained[2] == 1, seeds.mayFound(Found.AUTO, Set.of("b"), retained[0]));
        }
        assertTrue(seeds.explain(Found.AUTO).contains("b has retained"), seeds.explain(Found.AUTO));
        assertEquals(false, seeds.mayFound(Found.AUTO, Set.of("b", "c"), 9));
        assertTrue(seeds.explain(Found.AUTO).contains("this node waits for c"), seeds.explain(Found.AUTO));
    }

    /** It knows by name who may have newer state. One that left in good order, and is off, has none. */
    @Test
    void a_silent_seed_does_not_keep_a_node_from_continuing_with_retained_state() {
        seeds.configure(List.of("127.0.0.1:7800", "e:7800"), Map.of());
        seeds.newRound();
        seeds.refused("e:7800", ConnectFailure.SILENT, "no route");

        assertEquals(true, seeds.mayFound(Found.AUTO, Set.of(), 7));
        assertEquals(false, seeds.mayFound(Found.AUTO, Set.of("e"), 7));
        assertEquals(false, seeds.mayFound(Found.AUTO, Set.of(), 0));
    }

    @Test
    void a_state_that_an_operator_has_forced_prevails_over_a_longer_one() {
        long forced = RetainedState.rank(View.forcedLine(1, 2), 5);

        assertTrue(forced > RetainedState.rank(1, 500));
        assertTrue(RetainedState.rank(1, 500) > RetainedState.rank(1, 499));
    }

    @Test
    void found_always_is_not_suggested_once_another_node_has_answered() {
        seeds.configure(List.of("127.0.0.1:7800", "b:7800", "c:7800"), Map.of());
        seeds.newRound();
        seeds.refused("b:7800", ConnectFailure.SILENT, "no route");
        assertTrue(seeds.explain(Found.AUTO).contains("found=always"));

        seeds.at("c:7800").orElseThrow().update(Seeds.Status.NOT_IN, "c is not in the group either");

        assertEquals(false, seeds.explain(Found.AUTO).contains("found=always"));
    }
}
