package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.InterceptedProtocol;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

/** Tests that a node's view is available as soon as the node is reported as active or blocked. */
class FirstViewTest {

    @Test
    void bootstrap_node_stays_joining_until_it_has_a_view_even_if_its_protocol_stalls_immediately() {
        assertEquals("view", bootstrap(new StallsAtStart()).get(0));
    }

    @Test
    void durable_bootstrap_node_becomes_active_without_first_reporting_blocked() {
        assertEquals(
                List.of("view", "ACTIVE"),
                bootstrap(new QuorumFactory()).stream().distinct().toList());
    }

    /** Bootstraps a group and returns the view and state events, except for the state {@code JOINING}. */
    private static List<String> bootstrap(ProtocolFactory protocol) {
        List<String> events = new ArrayList<>();
        try (SimSite site = new SimSite(1, List.of(protocol), List.of())) {
            // Advance the simulated clock first, because a real clock does not begin at zero.
            site.clock().runUntil(60_000 * VirtualClock.MILLI);
            SimMachine a = site.machine("a");
            a.start(GroupSettings.named("orders")
                    .protocol("quorum")
                    .with("quorum.storage", "durable")
                    .seeds(a.address()));
            a.group().orElseThrow().listen(new GroupListener() {
                @Override
                public void onView(View view) {
                    events.add("view");
                }

                @Override
                public void onState(Group.State state, String why) {
                    events.add(state.name());
                }
            });
            site.clock().runUntil(70_000 * VirtualClock.MILLI);
        }

        events.removeIf("JOINING"::equals);
        return events;
    }

    private static final class StallsAtStart implements ProtocolFactory {
        private final QuorumFactory real = new QuorumFactory();

        @Override
        public String type() {
            return real.type();
        }

        @Override
        public void validate(Settings settings, View view) {
            real.validate(settings, view);
        }

        @Override
        public boolean isDurable(Settings settings) {
            return real.isDurable(settings);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            return new InterceptedProtocol(type(), real, (node, method) -> {
                        if (method.equals("start")) {
                            context.stalled("planted");
                        }
                    })
                    .create(settings, self, context);
        }
    }
}
