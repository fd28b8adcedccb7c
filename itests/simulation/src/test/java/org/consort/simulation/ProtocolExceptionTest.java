package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.consort.MemberId;
import org.consort.View;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;

/** A node recovers from an exception of its protocol, but a simulation still fails. */
class ProtocolExceptionTest {

    @Test
    void a_rejoin_does_not_hide_the_exception() {
        ClusterSim.Plan plan = new ClusterSim.Plan(new ThrowsOnce(), List.of(), Map.of());

        String violation = ClusterSim.runOnce(plan, Schedule.quiet(1, 3), Trace.none())
                .violation()
                .orElse("none");

        assertTrue(violation.contains("threw an exception"), violation);
    }

    private static final class ThrowsOnce implements ProtocolFactory {
        private final ProtocolFactory ring = new RingFactory();
        private int submissions;

        @Override
        public String type() {
            return ring.type();
        }

        @Override
        public void validate(Settings settings, View view) {
            ring.validate(settings, view);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            Protocol sound = ring.create(settings, self, context);
            return (Protocol) Proxy.newProxyInstance(
                    Protocol.class.getClassLoader(), new Class<?>[] {Protocol.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("submit") && ++submissions == 20) {
                            throw new IllegalStateException("planted");
                        }
                        return method.invoke(sound, arguments);
                    });
        }
    }
}
