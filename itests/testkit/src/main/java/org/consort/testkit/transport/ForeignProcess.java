package org.consort.testkit.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Assumptions;

/** Sends messages to a transport's port as a non-member process does, over a plain TCP connection. */
public final class ForeignProcess {

    private static final int TIMEOUT_MILLIS = 30_000;

    private ForeignProcess() {}

    /**
     * Returns the message that reports a member's crash. Skips the test if the transport does not support crash
     * reports.
     */
    static byte[] crashReport(TestMember of, byte[] content) {
        byte[] message = of.channel().crashReport(content).orElse(new byte[0]);
        Assumptions.assumeTrue(message.length > 0, "the transport accepts no crash reports");
        return message;
    }

    /**
     * Sends a message, and returns all bytes that the other side sends back before it closes the connection.
     *
     * @param address the destination, as {@code HOST:PORT}
     */
    public static byte[] send(String address, byte[] message) {
        try (Socket socket = dial(address)) {
            socket.getOutputStream().write(message);
            // Signal the end of the stream, so that the receiver does not wait for the rest of a truncated message.
            socket.shutdownOutput();
            return socket.getInputStream().readAllBytes();
        } catch (IOException reset) {
            return new byte[0];
        }
    }

    /** Connects to the port of an address on this machine. Reads time out after 30 seconds. */
    public static Socket dial(String address) throws IOException {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }
}
