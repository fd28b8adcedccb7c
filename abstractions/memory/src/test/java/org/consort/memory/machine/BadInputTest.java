package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;
import org.consort.memory.StalenessBound;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests that invalid input throws immediately, with a message that explains how to fix it. {@link AccessTest} covers
 * accesses that are out of range or misaligned.
 */
class BadInputTest {

    private final Cluster cluster = new Cluster(2);
    private final Memory memory = cluster.at(0);
    private final Region region = Session.on(memory).region("r");

    @BeforeEach
    void create_region() {
        cluster.settled(memory.create("r", 64));
    }

    @Test
    void invalid_lengths_are_rejected_immediately() {
        assertMessage("read 0 to 65536", () -> Outcome.of(region.getVolatile(0, -1)));
        assertMessage("read 0 to 65536", () -> Outcome.of(region.getAcquire(0, Region.MAX_READ_BYTES + 1)));
        assertMessage("a length of at least 1", () -> RegionWatch.of("r", 0, 0));
    }

    @Test
    void invalid_staleness_bounds_are_rejected_by_constructors_and_factory_methods() {
        assertMessage("use 0 to", () -> new StalenessBound.Age(Duration.ofSeconds(Long.MAX_VALUE)));
        assertMessage("use 0 to", () -> StalenessBound.within(Duration.ofMillis(-1)));
        assertMessage("use 0 or more", () -> new StalenessBound.Behind(-1));
    }

    @Test
    void null_arguments_are_rejected_immediately_with_the_parameter_name() {
        assertNamed("value", () -> Outcome.of(region.getAndAdd(NumberType.LONG, 0, null)));
        assertNamed("listener", () -> memory.watch(RegionWatch.of("r"), null));
        assertEquals(0, region.getLong(0));
    }

    private static void assertMessage(String what, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(what), message);
    }

    private static void assertNamed(String argument, Executable call) {
        String message = assertThrows(NullPointerException.class, call).getMessage();
        assertTrue(message.contains(argument), message);
    }
}
