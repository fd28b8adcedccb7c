package org.consort.views;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.sequencer.SequencerFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;

/**
 * Tests a case that the contract tests of the protocol template do not cover: a host that needs time to record which members a view excludes.
 */
class AbstractProtocolTest {

    private static final long LESS_THAN_A_RETRY_NANOS = 100_000_000;

    @Test
    void view_change_continues_as_soon_as_the_host_has_recorded_the_excluded_members() {
        ProtocolSim sim = new ProtocolSim(new LateRecords(), Schedule.quiet(1, 3), Trace.none());
        sim.start();
        sim.until(LESS_THAN_A_RETRY_NANOS, () -> false);

        sim.call("c", protocol -> protocol.leave(sim.clock().nowNanos()));

        assertTrue(sim.until(sim.clock().nowNanos() + LESS_THAN_A_RETRY_NANOS, () -> sim.view("a").orElseThrow().size() == 2));
    }

    @Test
    void delayed_recording_of_exclusions_violates_no_property_under_random_faults() {
        for (long seed = 1; seed <= Seeds.scaled(100); seed++) {
            ProtocolSim.run(new LateRecords(), RandomSchedules.of(seed)).orThrow("mvn test -Dtest=AbstractProtocolTest");
        }
    }

    /**
     * Creates the protocol of the template, with a context in which {@code recordExclusion} succeeds only on the second call for the same members.
     */
    private static final class LateRecords implements ProtocolFactory {

        private final ProtocolFactory sequencer = new SequencerFactory();

        @Override
        public String type() {
            return sequencer.type();
        }

        @Override
        public void validate(Settings settings, View view) {
            sequencer.validate(settings, view);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            Set<Object> asked = new HashSet<>();
            InvocationHandler late = (proxy, method, arguments) -> {
                if (method.getName().equals("recordExclusion") && asked.add(arguments[0])) {
                    return false;
                }
                try {
                    return method.invoke(context, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            Class<?>[] types = {ProtocolContext.class};
            return sequencer.create(settings, self, (ProtocolContext) Proxy.newProxyInstance(getClass().getClassLoader(), types, late));
        }
    }
}
