package org.consort.links;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Locale;

/** Explains network exceptions. */
public final class NetworkErrors {

    private static final int MAX_CAUSES = 8;

    private static final int TEXT_LIMIT_CHARS = 1000;

    private NetworkErrors() {}

    /**
     * Makes a text safe to log: replaces characters that are not printable, and cuts off a long text. Use it for
     * whatever quotes a peer. For example, the JDK's errors quote parts of an invalid certificate.
     */
    public static String printable(String text) {
        String cut = text.length() > TEXT_LIMIT_CHARS ? text.substring(0, TEXT_LIMIT_CHARS) + " ..." : text;
        return cut.replaceAll("\\p{C}", "?");
    }

    /** True if the other machine answered that nothing listens on the port. Nothing weaker counts as proof. */
    public static boolean refused(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains("refused");
    }

    /** The exception's message, or its class name if it has none, and what its root cause adds to that. */
    public static String describe(Throwable failure) {
        String message = message(failure);
        String root = "";
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            root = cause.getMessage() == null ? root : message(cause);
            cause = cause.getCause();
        }
        return message.contains(root) ? message : message + ": " + root;
    }

    private static String message(Throwable cause) {
        String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return cause.getClass().getSimpleName();
        }
        // Netty adds the address to a message that may be missing.
        String missing = "null: ";
        if (!message.startsWith(missing)) {
            return message;
        }
        String problem = cause instanceof NoRouteToHostException ? "no route to " : "no connection to ";
        return problem + message.substring(missing.length());
    }
}
