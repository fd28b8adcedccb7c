package org.consort.links;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.Locale;

/** Explains network exceptions. */
public final class NetworkErrors {

    private NetworkErrors() {}

    /** True if the other machine answered that nothing listens on the port. Nothing weaker counts as proof. */
    public static boolean refused(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains("refused");
    }

    /** The exception's message, or its class name if it has none. */
    public static String describe(Throwable cause) {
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
