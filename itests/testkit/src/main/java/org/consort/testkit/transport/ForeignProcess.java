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
     * The message that reports a member's crash. The test is skipped if the transport does not accept such messages.
     */
    static byte[] crashReport(TestMember of, byte[] content) {
        byte[] message = of.channel().crashReport(content).orElse(new byte[0]);
        Assumptions.assumeTrue(message.length > 0, "the transport accepts no crash reports");
        return message;
    }

    /**
     * Sends a message, and returns everything that is answered until the other side closes.
     *
     * @param address where to send it, as {@code HOST:PORT}
     */
    public static byte[] send(String address, byte[] message) {
        try (Socket socket = dial(address)) {
            socket.getOutputStream().write(message);
            // So a message that lacks its end is not waited for.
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
