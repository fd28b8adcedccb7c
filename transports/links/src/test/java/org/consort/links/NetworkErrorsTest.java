package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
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
}
