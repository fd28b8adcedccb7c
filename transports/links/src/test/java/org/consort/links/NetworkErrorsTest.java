package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import org.junit.jupiter.api.Test;

class NetworkErrorsTest {

    @Test
    void an_exception_without_a_message_is_described_all_the_same() {
        assertEquals("connection reset", NetworkErrors.describe(new IOException("connection reset")));
        assertEquals("IOException", NetworkErrors.describe(new IOException()));
        assertEquals(
                "no route to /10.0.0.1:7800",
                NetworkErrors.describe(new NoRouteToHostException("null: /10.0.0.1:7800")));
        assertEquals(
                "no connection to /10.0.0.1:7800", NetworkErrors.describe(new IOException("null: /10.0.0.1:7800")));
    }

    @Test
    void a_timeout_or_a_missing_route_is_no_refusal() {
        assertTrue(NetworkErrors.refused(new ConnectException("Connection refused")));
        assertFalse(NetworkErrors.refused(new ConnectException("connection timed out after 1000 ms")));
        assertFalse(NetworkErrors.refused(new NoRouteToHostException("No route to host")));
    }

    @Test
    void the_root_cause_is_named_once() {
        IOException root = new IOException("Too many open files");
        assertEquals(
                "no channel: Too many open files",
                NetworkErrors.describe(new IOException("no channel", new IllegalStateException("wrapper", root))));
        assertEquals(
                "Too many open files: /10.0.0.1",
                NetworkErrors.describe(new IOException("Too many open files: /10.0.0.1", root)));
    }
}
