package org.consort.spi.transport;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.consort.Provisional;

/**
 * Recognizes socket errors in any language of the system. Java has one exception class for several error numbers, and
 * tells them apart only by the C library's text, which may be translated. If a message is not the English one, this
 * class learns the local text by causing the same error once on the loopback interface. Thread-safe.
 */
@Provisional
public final class SocketErrors {

    private static final SystemText REFUSED = new SystemText("Connection refused", SocketErrors::provokeRefusal);
    private static final SystemText IN_USE = new SystemText("Address already in use", SocketErrors::provokeConflict);

    /** How Netty's native transport reports ECONNREFUSED on Linux. Its text is garbled unless the locale is UTF-8. */
    private static final String NATIVE_REFUSED = "failed with error(-111)";

    private SocketErrors() {}

    /**
     * Returns true if a connection was actively refused, which means that nothing listens on the port. Weaker signs,
     * such as a timeout, do not count.
     */
    public static boolean isRefused(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof ConnectException && (message.contains(NATIVE_REFUSED) || REFUSED.isIn(message));
    }

    /** Returns true if a socket could not be bound because another socket has its port. */
    public static boolean isAddressInUse(Throwable failure) {
        return IN_USE.isIn(String.valueOf(failure.getMessage()));
    }

    private static String provokeRefusal() throws IOException {
        SocketAddress vacant;
        try (ServerSocketChannel listener = listen()) {
            vacant = listener.getLocalAddress();
        }
        try {
            SocketChannel.open(vacant).close();
            return "";
        } catch (ConnectException e) {
            return systemText(e);
        }
    }

    private static String provokeConflict() throws IOException {
        try (ServerSocketChannel first = listen();
                ServerSocketChannel second = ServerSocketChannel.open()) {
            try {
                second.bind(first.getLocalAddress());
                return "";
            } catch (BindException e) {
                return systemText(e);
            }
        }
    }

    private static ServerSocketChannel listen() throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open();
        try {
            return listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Returns the message without the address or the system call, which the JDK may append after a colon. */
    private static String systemText(IOException failure) {
        return String.valueOf(failure.getMessage()).replaceFirst(":.*", "");
    }

    /** Causes an error, and returns its text; an empty string if the error did not occur. */
    private interface Probe {
        String run() throws IOException;
    }

    /** The system's text for one error number. */
    private static final class SystemText {
        private final String english;
        private final Probe probe;
        private volatile String local = "";

        SystemText(String english, Probe probe) {
            this.english = english;
            this.probe = probe;
        }

        boolean isIn(String message) {
            if (message.contains(english)) {
                return true;
            }
            String text = local;
            if (text.isEmpty()) {
                try {
                    text = probe.run();
                } catch (IOException e) {
                    // For example, the process has no file descriptor left. The next call tries again.
                    return false;
                }
                local = text;
            }
            return !text.isEmpty() && message.contains(text);
        }
    }
}
