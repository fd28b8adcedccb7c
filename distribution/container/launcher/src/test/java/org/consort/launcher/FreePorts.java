package org.consort.launcher;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds ports for tests that must write a port into a configuration file before anything binds it. */
public final class FreePorts {

    private static final AtomicInteger NEXT = new AtomicInteger(19_000);

    private FreePorts() {}

    /** Returns a free port below the ephemeral ports, so that a socket that binds port 0 can't take it afterwards. */
    public static int next() throws IOException {
        while (true) {
            try (ServerSocket socket = new ServerSocket(NEXT.getAndIncrement(), 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException inUse) {
                // Try the next port.
            }
        }
    }
}
