package org.consort.internal.osgi;

/** Reads the stack trace with which Declarative Services reports a component that has failed to start. */
public final class ActivationFailure {

    private ActivationFailure() {}

    /**
     * Returns the message of the innermost cause that was thrown by Consort's code, else that of the innermost cause.
     */
    public static String reason(String stackTrace) {
        String ours = "";
        String last = "";
        boolean first = false;
        for (String line : stackTrace.lines().toList()) {
            if (first && line.startsWith("\tat org.consort.")) {
                ours = last;
            }
            first = !line.startsWith("\t") && !line.startsWith(" ");
            if (first) {
                String text = line.startsWith("Caused by: ") ? line.substring("Caused by: ".length()) : line;
                // Strip the class names. The message of an exception that only wraps a cause repeats the cause's class
                // name and message.
                last = text.replaceFirst("^([\\w.$]+: )+", "");
            }
        }
        return ours.isEmpty() ? last : ours;
    }
}
