package org.consort.shell;

/** Ends a command with a message for the user and an exit code for scripts. */
final class CommandFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Not a failure: the user asked for the usage of the command. */
    static final int NONE = 0;

    /** The command can't be carried out. */
    static final int FAILED = 1;

    /** The container runs, but is not healthy. */
    static final int UNHEALTHY = 2;

    private final String text;
    private final int code;
    private final String option;

    private CommandFailure(int code, String message, String option) {
        super(message);
        this.text = message;
        this.code = code;
        this.option = option;
    }

    CommandFailure(int code, String message) {
        this(code, message, "");
    }

    CommandFailure(String message) {
        this(FAILED, message);
    }

    /** The command would lose data, and the user has not confirmed that by an option. */
    static CommandFailure unless(String option, String loss) {
        return new CommandFailure(FAILED, loss, option);
    }

    /** The message, which may be empty. */
    String text() {
        return option.isEmpty()
                ? text
                : text + ". Nothing was changed: repeat the command with " + option + " to confirm";
    }

    /** The option that would confirm the command; empty if there is none. */
    String option() {
        return option;
    }

    int code() {
        return code;
    }
}
