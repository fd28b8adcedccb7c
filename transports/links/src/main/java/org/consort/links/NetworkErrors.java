package org.consort.links;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Locale;

/** Explains network exceptions. */
public final class NetworkErrors {

    private static final int MOST_CAUSES = 8;

    private NetworkErrors() {}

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
        for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++) {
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
