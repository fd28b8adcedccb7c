package org.consort.launcher.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Implements {@code --watch}: repeats a command every second and shows its latest output, until a key is pressed. */
public final class WatchOption {

    /** The option, for lists of options. */
    public static final String OPTION = "--watch";

    private static final String CLEAR = "\u001b[2J";
    private static final String TOP = "\u001b[H";
    private static final String NO_MORE_IN_LINE = "\u001b[K";
    private static final String NO_MORE_BELOW = "\u001b[J";

    /** A command that prints its output and returns an exit code. */
    public interface Question {
        /** Runs the command once. */
        int ask() throws IOException;
    }

    private final Question question;
    private String answer = "";

    private WatchOption(Question question) {
        this.question = question;
    }

    /**
     * Whether a line for the shell ends with the option. A line that may contain several commands is never repeated, nor is one where the option may
     * be part of a text.
     */
    public static boolean isWanted(String line) {
        return line.strip().matches("[^;|&(){}\\n]* " + OPTION) && !line.contains(" -- ");
    }

    /**
     * Returns when a key is pressed, or at once if the first run fails. Without a terminal, prints one output below the other, until the output is
     * closed.
     *
     * @return the exit code of the first run
     */
    public static int until(Optional<Terminal> terminal, Question question) throws IOException {
        WatchOption watch = new WatchOption(question);
        int code = watch.look();
        if (code != 0 || terminal.isEmpty()) {
            System.out.print(watch.answer);
            while (code == 0 && !System.out.checkError()) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                watch.look();
                System.out.print(watch.answer);
            }
            return code;
        }
        terminal.get().giveKeysOfOneSecond();
        try {
            System.out.print(CLEAR);
            watch.draw();
            while (System.in.read() < 0) {
                watch.look();
                watch.draw();
            }
        } finally {
            terminal.get().restore();
        }
        return code;
    }

    /** An error may be gone a second later, so it is shown like any other output. */
    private int look() {
        PrintStream out = System.out;
        PrintStream errors = System.err;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(said, true, StandardCharsets.UTF_8);
        System.setOut(both);
        System.setErr(both);
        int code = 1;
        try {
            code = question.ask();
        } catch (IOException e) {
            both.println("consort: " + e.getMessage());
        } finally {
            System.setOut(out);
            System.setErr(errors);
        }
        answer = said.toString(StandardCharsets.UTF_8);
        return code;
    }

    /** Overwrites the previous output. Clearing the screen between two would flicker. */
    private void draw() {
        System.out.print(TOP + answer.replace("\n", NO_MORE_IN_LINE + "\n") + NO_MORE_BELOW);
        System.out.flush();
    }
}
