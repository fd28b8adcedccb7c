package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.Stream;
import org.consort.Group.State;
import org.consort.host.epochs.Epochs;
import org.consort.host.epochs.GuardedProtocol;
import org.junit.jupiter.api.Test;

/** A hang is blamed on the protocol only if the group's thread stays in the protocol's own code. */
class HangDetectorTest {

    private static final String GUARD = GuardedProtocol.class.getName();

    private final HangDetector detector = new HangDetector("orders");

    @Test
    void two_samples_in_the_protocol_are_a_hang_until_the_thread_continues() {
        assertEquals(State.ACTIVE, sample(3, "java.lang.Object", "acme.Orderer", GUARD));
        assertEquals(State.BLOCKED, sample(4, "java.lang.Object", "acme.Orderer", GUARD));
        assertTrue(detector.hang().orElseThrow().contains("in protocol 'acme', at acme.Orderer.run"));
        assertEquals(State.ACTIVE, sample(0, "acme.Orderer", GUARD));
    }

    @Test
    void a_slow_model_is_not_the_fault_of_the_protocol() {
        for (int seconds = 3; seconds < 6; seconds++) {
            assertEquals(
                    State.ACTIVE,
                    sample(seconds, "shop.Model", Epochs.class.getName() + "$Epoch", "acme.Orderer", GUARD));
        }
    }

    private State sample(int silentSeconds, String... classes) {
        detector.check(
                Duration.ofSeconds(silentSeconds),
                () -> Stream.of(classes)
                        .map(type -> new StackTraceElement(type, "run", null, 1))
                        .toArray(StackTraceElement[]::new),
                () -> "protocol 'acme'");
        return detector.correct(State.ACTIVE);
    }
}
