package org.consort.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class SimLinkTest {

    private static final NetworkConditions SPIKES = new NetworkConditions(
            VirtualClock.MILLI / 2, 2 * VirtualClock.MILLI, 0.3, 60 * VirtualClock.MILLI, 1 << 20);

    /**
     * A latency spike may delay the notification that the old link broke until a new link is up. The receiver must not
     * get that stale notification then.
     */
    @Test
    void receiver_sees_alternating_link_up_and_down_events_that_end_with_the_current_link() {
        for (long seed = 1; seed <= 50; seed++) {
            VirtualClock clock = new VirtualClock(10_000);
            SimNetwork network = new SimNetwork(clock, new SeededRandom(seed), SPIKES, new SlabLedger());
            End sender = new End("a", clock);
            End receiver = new End("b", clock);
            network.connect(sender, receiver);
            clock.runUntil(500 * VirtualClock.MILLI);
            network.forPath("a", "b").forEach(link -> link.breakLink("broken on purpose"));
            clock.runUntil(1_000 * VirtualClock.MILLI);
            network.disconnect(sender, receiver.id());
            network.connect(sender, receiver);
            clock.runUntil(1_500 * VirtualClock.MILLI);
            assertEquals(List.of("up", "down", "up", "down", "up"), receiver.heard, "seed " + seed);
        }
    }

    /** An endpoint that records the up and down events of its incoming links. */
    private record End(MemberId id, SimThread simThread, List<String> heard) implements SimEndpoint {

        End(String name, VirtualClock clock) {
            this(new MemberId(name, 1), new SimThread(clock, () -> {}), new ArrayList<>());
        }

        @Override
        public void inboundUp(MemberId peer) {
            heard.add("up");
        }

        @Override
        public void inboundDown(MemberId peer, String why) {
            heard.add("down");
        }

        @Override
        public void arrived(MemberId from, FrameInFlight frame) {}

        @Override
        public void linkUp(MemberId peer) {}

        @Override
        public void linkDown(MemberId peer, String why) {}

        @Override
        public void gone(MemberId peer) {}

        @Override
        public void writable(MemberId peer) {}
    }
}
