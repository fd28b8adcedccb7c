package org.consort.commands;

import java.io.PrintStream;
import org.consort.PlainText;

/** Ends a command with a message for the user, which may be empty, and an exit code for scripts. */
public final class CommandException extends RuntimeException {

    /** The exit code if the node refused the command or the command failed. */
    public static final int FAILED = 1;

    /** The exit code if the arguments are invalid, or if the node does not answer or is unhealthy. */
    public static final int ERROR = 2;

    private static final long serialVersionUID = 1;

    private final int code;
    private final String confirmation;
    private final boolean isReported;

    private CommandException(int code, String message, String confirmation, boolean isReported) {
        super(message);
        this.isReported = isReported;
        this.code = code;
        this.confirmation = confirmation;
    }

    /** Creates an exception with this exit code. */
    public CommandException(int code, String message) {
        this(code, message, "", false);
    }

    /**
     * Returns an exception for a command that has already printed its error. The summary is used only by third-party
     * shells, which print every exception.
     */
    public static CommandException reported(int code, String summary) {
        return new CommandException(code, summary, "", true);
    }

    /**
     * Returns an exception for a command that would lose data and that the user has not confirmed with the given
     * option.
     */
    static CommandException unconfirmed(String option, String loss) {
        return new CommandException(
                FAILED,
                loss + ". Nothing was changed: repeat the command with " + option + " to confirm",
                option,
                false);
    }

    /** Returns the option that would confirm the command, or an empty string if there is none. */
    public String confirmation() {
        return confirmation;
    }

    /** Prints the message, and returns the exit code. */
    public int report(PrintStream errors) {
        if (!isReported && !"".equals(getMessage())) {
            errors.println("consort: " + PlainText.lines(String.valueOf(getMessage())));
        }
        return code;
    }
}
