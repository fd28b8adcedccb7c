package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnWritesTest {

    private final OwnWrites writes = new OwnWrites();

    @Test
    void edit_is_replaced_if_the_listener_reads_the_write_during_it_or_before_the_next_update() {
        Map<String, Object> read = Map.of("ports", new int[] {1}, "service.pid", "app");
        assertFalse(writes.hasReplacedEdit("app", read, 4));

        writes.begins("app", Map.of("ports", new int[] {1}));
        assertTrue(writes.hasReplacedEdit("app", read, 5));
        assertFalse(writes.hasReplacedEdit("app", Map.of("ports", new int[] {2}), 4));
        assertFalse(writes.hasReplacedEdit("app", Map.of("ports", new int[] {1}, "added", 1), 4));

        writes.ended("app", 5);
        assertTrue(writes.hasReplacedEdit("app", read, 5));
        assertFalse(writes.hasReplacedEdit("app", read, 6), "a client has written the same values again");
    }
}
