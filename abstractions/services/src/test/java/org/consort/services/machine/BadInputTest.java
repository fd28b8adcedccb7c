package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;

/**
 * Tests that invalid arguments from callers are rejected immediately. For invalid registrations, see
 * {@link ObjectLifecycleTest}.
 */
class BadInputTest {

    private final Services services = new Cluster(1).at(0);

    @Test
    void an_invalid_timeout_is_refused_before_anything_is_called() {
        for (Duration timeout : new Duration[] {Duration.ZERO, Duration.ofSeconds(-1)}) {
            String message = assertThrows(
                            IllegalArgumentException.class, () -> services.proxy(NotesService.class, "ledger", timeout))
                    .getMessage();
            assertTrue(message.contains("use at least 1 ms"), message);
        }
    }

    @Test
    void invalid_service_name_and_null_listener_are_rejected_immediately() {
        assertThrows(IllegalArgumentException.class, () -> services.proxy(NotesService.class, "no name"));
        assertThrows(NullPointerException.class, () -> services.watch(null));
    }
}
