package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.Optional;
import org.consort.Group;
import org.consort.database.machine.DatabaseFactory;
import org.consort.spi.ByteWriter;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the database's leases and conditional transactions (branches) while members crash, pause and are partitioned,
 * and while the stack and the model change.
 */
class LeasesTest {

    private static final int TICK = 11;
    private static final int RENEW_LEASE = 16;

    @Test
    void lease_expires_atomically_for_all_its_rows_and_never_early() {
        Seeds.fixedAndFresh("leases", 8, 2).forEach(seed -> {
            LeasesWorkload workload = new LeasesWorkload();
            ClusterSim.runOnce(
                            CollectivesTest.plan(seed, new DatabaseFactory()),
                            CollectivesTest.schedule(seed),
                            Trace.none(),
                            workload)
                    .orThrow("LeasesTest, seed " + seed);
            assertEquals(Optional.empty(), workload.violation(), "seed " + seed);
        });
    }

    @ParameterizedTest
    @CsvSource({RENEW_LEASE + ", NoEarlyExpiry", TICK + ", Expiry"})
    void checker_detects_a_lease_renewal_or_clock_tick_that_is_acknowledged_but_not_applied(int kind, String property) {
        LeasesWorkload workload = new LeasesWorkload();

        ClusterSim.runOnce(
                CollectivesTest.plan(1, ignoring(kind)), CollectivesTest.schedule(1), Trace.none(), workload);

        assertEquals(Optional.of(property), workload.violation().map(text -> text.substring(0, text.indexOf(':'))));
    }

    private static ModelFactory ignoring(int kind) {
        return new WrappedFactory(new DatabaseFactory()) {
            @Override
            public Model create(Settings settings, Group group) {
                Model model = wrapped.create(settings, group);
                return withMachine(model, context -> ignoring(kind, model.machine(context)));
            }
        };
    }

    /**
     * Wraps a state machine so that it skips entries of this kind. It returns a number for them, as it would for a
     * successful renewal.
     */
    private static StateMachine ignoring(int kind, StateMachine machine) {
        return (StateMachine) Proxy.newProxyInstance(
                LeasesTest.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (self, method, arguments) -> method.getName().equals("apply")
                                && ((Entry) arguments[0]).payload().get() == kind
                        ? new ByteWriter().putByte(2).putLong(1).buffer()
                        : method.invoke(machine, arguments));
    }
}
