package org.consort.links;

import java.net.NoRouteToHostException;
import org.consort.PlainText;

/** Turns network exceptions into readable messages. */
public final class NetworkErrors {

    private static final int MAX_CAUSES = 8;

    private static final int TEXT_LIMIT_CHARS = 1000;

    private NetworkErrors() {}

    /**
     * Makes a text safe to log: escapes its control characters, and truncates a long text. Use it for any text that may
     * contain data from a peer. For example, the JDK's errors quote parts of an invalid certificate.
     */
    public static String printable(String text) {
        String cut = text.length() > TEXT_LIMIT_CHARS ? text.substring(0, TEXT_LIMIT_CHARS) + " ..." : text;
        return PlainText.line(cut);
    }

    /**
     * Returns the exception's message, or its class name if it has no message. The message of the root cause is
     * appended unless it is already included.
     */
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
        // Netty appends the address to the original message, which results in the prefix "null: " if there was no
        // message.
        String missing = "null: ";
        if (!message.startsWith(missing)) {
            return message;
        }
        String problem = cause instanceof NoRouteToHostException ? "no route to " : "no connection to ";
        return problem + message.substring(missing.length());
    }
}
