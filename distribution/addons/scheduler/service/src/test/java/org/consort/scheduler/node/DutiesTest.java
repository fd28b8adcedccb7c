package org.consort.scheduler.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DutiesTest {

    @Test
    void loop_survives_a_full_heap_and_any_other_end_is_reported() {
        Duties duties = new Duties(Runnable::run);
        AtomicInteger runs = new AtomicInteger();

        duties.start("the loop", () -> {
            throw runs.incrementAndGet() == 1 ? new OutOfMemoryError("planted") : new NoClassDefFoundError("planted");
        });

        assertEquals(2, runs.get());
        assertTrue(duties.failure().orElseThrow().contains("NoClassDefFoundError"));
    }
}
