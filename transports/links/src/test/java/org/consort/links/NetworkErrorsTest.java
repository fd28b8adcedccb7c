package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.NoRouteToHostException;
import org.junit.jupiter.api.Test;

class NetworkErrorsTest {

    @Test
    void exception_without_a_useful_message_still_gets_a_description() {
        assertEquals("connection reset", NetworkErrors.describe(new IOException("connection reset")));
        assertEquals("IOException", NetworkErrors.describe(new IOException()));
        assertEquals(
                "no route to /10.0.0.1:7800",
                NetworkErrors.describe(new NoRouteToHostException("null: /10.0.0.1:7800")));
        assertEquals(
                "no connection to /10.0.0.1:7800", NetworkErrors.describe(new IOException("null: /10.0.0.1:7800")));
    }

    @Test
    void description_includes_the_message_of_the_root_cause_exactly_once() {
        IOException root = new IOException("Too many open files");
        assertEquals(
                "no channel: Too many open files",
                NetworkErrors.describe(new IOException("no channel", new IllegalStateException("wrapper", root))));
        assertEquals(
                "Too many open files: /10.0.0.1",
                NetworkErrors.describe(new IOException("Too many open files: /10.0.0.1", root)));
    }
}
