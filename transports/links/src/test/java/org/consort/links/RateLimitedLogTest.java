package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class RateLimitedLogTest {

    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final RateLimitedLog log = new RateLimitedLog(new SubstituteLogger("test", events, false));

    /**
     * Logged text can come from a client: for example, the JDK's error for an invalid certificate quotes what the
     * client has sent.
     */
    @Test
    void client_supplied_text_cannot_inject_log_lines_and_is_truncated() {
        log.warn("invalid URI name:a\nERROR forged", "client");
        log.warn("x".repeat(40_000), "client");

        assertEquals("invalid URI name:a\\nERROR forged", events.remove().getArgumentArray()[0]);
        assertEquals("x".repeat(1000) + " ...", events.remove().getArgumentArray()[0]);
    }
}
