package org.consort.views;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

/** Tests the timer that {@code AbstractProtocol} provides to its subclasses. */
class TimerTest {

    private static final long DELAY_NANOS = 500 * VirtualClock.MILLI;

    /** The times at which member a's timer expired, in milliseconds. */
    private final List<Long> expirations = new ArrayList<>();

    private final ProtocolSim sim =
            new ProtocolSim(new Timers(), Schedule.quiet(1, 3).load(new Schedule.Load(0, 0, 100, 1)), Trace.none());

    @Test
    void the_timer_expires_once_each_time_it_is_set() {
        sim.start();
        runUntil(3_000);

        assertEquals(List.of(500L, 1_000L), expirations);
    }

    @Test
    void delay_of_long_max_value_cancels_the_timer() {
        sim.start();
        runUntil(100);
        sim.call("a", protocol -> ((Timed) protocol).setTimer(Long.MAX_VALUE));
        runUntil(3_000);

        assertEquals(List.of(), expirations);
    }

    @Test
    void a_new_view_cancels_the_timer() {
        sim.start();
        runUntil(100);
        sim.inject(new Fault.Leave("c"));
        runUntil(3_000);

        assertEquals(List.of(), expirations);
    }

    @Test
    void the_timer_does_not_expire_during_a_view_change() {
        sim.start();
        runUntil(480);
        sim.inject(new Fault.Pause("b", 60));
        sim.inject(new Fault.Leave("c"));
        runUntil(3_000);

        assertEquals(List.of(), expirations);
    }

    @Test
    void a_delay_of_zero_is_rejected() {
        sim.start();
        runUntil(100);

        assertThrows(IllegalArgumentException.class, () -> ((Timed) sim.machine("a")).setTimer(0));
    }

    private void runUntil(long millis) {
        sim.until(millis * VirtualClock.MILLI, () -> false);
    }

    /**
     * A protocol that orders nothing. Member a sets its timer in the first view, and once more when the timer first expires.
     */
    private final class Timed extends AbstractProtocol {

        Timed(MemberId self, ProtocolContext context) {
            super("timed", self, context, 1);
        }

        @Override
        protected void beginView() {
            if (self().name().equals("a") && view().number() == 1) {
                setTimer(DELAY_NANOS);
            }
        }

        @Override
        protected void timerExpired() {
            expirations.add(sim.clock().nowNanos() / VirtualClock.MILLI);
            if (expirations.size() == 1) {
                setTimer(DELAY_NANOS);
            }
        }

        @Override
        protected void receive(MemberId from, ByteReader in) {}

        @Override
        protected void sendPending() {}

        @Override
        protected void resendTo(MemberId peer) {}

        @Override
        protected boolean isWaitingFor(MemberId peer) {
            return false;
        }
    }

    private final class Timers implements ProtocolFactory {

        @Override
        public String type() {
            return "timed";
        }

        @Override
        public void validate(Settings settings, View view) {}

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            return new Timed(self, context);
        }
    }
}
