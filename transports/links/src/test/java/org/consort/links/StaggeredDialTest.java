package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.junit.jupiter.api.Test;

/** Tests staggered, parallel connection attempts to one peer. */
class StaggeredDialTest implements DialAttempt.Outcome {

    private final FakeNetwork network = new FakeNetwork();
    private final List<String> events = new ArrayList<>();
    private final StaggeredDial dial = new StaggeredDial(network, network::dial, this);

    @Override
    public void connected() {
        events.add("connected");
    }

    @Override
    public void onAccepted(DialAttempt.DialedConnection connection, MemberId who) {
        events.add("met");
    }

    @Override
    public void failed(ConnectFailure refusal, Optional<MemberId> who, String why) {
        events.add(refusal.name());
    }

    @Test
    void peer_that_accepts_the_connection_but_stays_silent_gets_no_second_connection() {
        dial.start();
        network.run(10_000);

        assertEquals(1, network.attempts.size());
        assertEquals(List.of("connected"), events);
    }

    @Test
    void dial_connects_within_200_ms_after_the_network_recovers() {
        network.isCut = true;
        dial.start();
        network.run(401);
        network.isCut = false;
        network.run(200);

        assertEquals(List.of("connected"), events);
        assertEquals(List.of(network.attempts.get(3)), network.open());
    }

    @Test
    void on_a_slow_network_the_first_attempt_wins_and_the_later_attempts_are_cancelled() {
        network.roundTripMillis = 700;
        dial.start();
        network.run(10_000);

        assertEquals(List.of("connected"), events);
        assertEquals(List.of(network.attempts.get(0)), network.open());
    }

    @Test
    void parallel_attempts_are_limited_and_one_timeout_fails_the_whole_dial_as_silent() {
        network.isCut = true;
        dial.start();
        network.run(60_000);
        assertEquals(StaggeredDial.ATTEMPT_LIMIT, network.open().size());

        FakeNetwork.Attempt first = network.attempts.get(0);
        first.cancel();
        first.outcome.failed(ConnectFailure.SILENT, Optional.empty(), "timed out");

        assertEquals(List.of("SILENT"), events);
        assertEquals(List.of(), network.open());
    }

    @Test
    void cancelling_a_dial_closes_all_its_connection_attempts_and_starts_no_more() {
        network.isCut = true;
        dial.start();
        network.run(450);
        dial.cancel();
        network.run(10_000);

        assertEquals(3, network.attempts.size());
        assertEquals(List.of(), network.open());
        assertEquals(List.of(), events);
    }
}
