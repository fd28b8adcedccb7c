package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.consort.internal.osgi.ReplaceableServer;
import org.consort.internal.osgi.ReplaceableServer.Version;
import org.junit.jupiter.api.Test;

class ReplaceableServerTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final ReplaceableServer server = new ReplaceableServer();
    private final List<String> steps = new ArrayList<>();

    private Version version(String name, InetSocketAddress address) {
        return new Version(name, address, () -> {
            steps.add("open " + name);
            return () -> steps.add("close " + name);
        });
    }

    @Test
    void edit_whose_port_is_taken_leaves_the_server_alone() throws IOException {
        server.apply(version("old", ANY_PORT));
        Version next;
        try (ServerSocket taken = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
            next = version("new", (InetSocketAddress) taken.getLocalSocketAddress());

            String why = String.valueOf(assertThrows(IllegalStateException.class, () -> server.apply(next))
                    .getMessage());

            assertTrue(why.contains(":" + taken.getLocalPort()), why);
            server.apply(version("old", ANY_PORT));
            assertEquals(List.of("open old"), steps);
        }
        server.apply(version("new", ANY_PORT));

        assertEquals(List.of("open old", "close old", "open new"), steps);
    }

    @Test
    void version_that_fails_to_open_restarts_the_previous_one_only_once() {
        server.apply(version("old", ANY_PORT));
        Version broken = new Version("broken", ANY_PORT, () -> {
            throw new IOException("planted");
        });

        assertThrows(UncheckedIOException.class, () -> server.apply(broken));
        assertThrows(UncheckedIOException.class, () -> server.apply(broken));

        assertEquals(List.of("open old", "close old", "open old"), steps);
    }

    @Test
    void version_that_ran_out_of_memory_is_tried_again() {
        server.apply(version("old", ANY_PORT));

        assertThrows(
                OutOfMemoryError.class,
                () -> server.apply(new Version("new", ANY_PORT, () -> {
                    throw new OutOfMemoryError("planted");
                })));
        server.apply(version("new", ANY_PORT));

        assertEquals(List.of("open old", "close old", "open new"), steps);
    }
}
