package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class PlainTextLoggerTest {

    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final Logger log =
            new PlainTextLogger(new EventRecordingLogger(new SubstituteLogger("test", events, false), events));

    @Test
    void argument_cannot_forge_a_line() {
        Exception failure = new IllegalStateException("plain");

        log.warn("queue {} has {} items", "mail\nERROR \u001b[31m{}", 2, failure);

        SubstituteLoggingEvent event = events.remove();
        assertEquals(Level.WARN, event.getLevel());
        assertEquals("queue mail\\nERROR \\u001b[31m{} has 2 items", event.getMessage());
        assertSame(failure, event.getThrowable());
    }

    @Test
    void message_of_a_cause_or_a_suppressed_exception_cannot_forge_a_line() {
        Exception cause = new IllegalArgumentException("a\nERROR");
        Exception failure = new IllegalStateException("plain", cause);
        failure.addSuppressed(new IllegalArgumentException("b\nERROR"));
        cause.initCause(failure);

        log.error("failed", failure);

        StringWriter trace = new StringWriter();
        events.remove().getThrowable().printStackTrace(new PrintWriter(trace));
        assertFalse(trace.toString().contains("\nERROR"), trace.toString());
        assertTrue(trace.toString().contains("IllegalArgumentException: a\\nERROR"), trace.toString());
        assertTrue(trace.toString().contains("IllegalArgumentException: b\\nERROR"), trace.toString());
        assertTrue(trace.toString().contains("at " + getClass().getName()), trace.toString());
    }
}
