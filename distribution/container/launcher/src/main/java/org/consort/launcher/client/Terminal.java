package org.consort.launcher.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The terminal at which this process was started, configured by the system's {@code stty}. Its settings are restored when the process ends. */
public final class Terminal {

    private static final int USUAL_COLUMNS = 80;

    private final String usual;

    private Terminal(String usual) {
        this.usual = usual;
        Runtime.getRuntime().addShutdownHook(new Thread(this::restore, "consort-terminal"));
    }

    /** Returns the terminal; empty if the output does not go to one, or if it supports nothing but printing. */
    public static Optional<Terminal> find() {
        String usual = System.console() == null || "dumb".equals(System.getenv("TERM")) ? "" : stty("-g");
        return usual.isEmpty() ? Optional.empty() : Optional.of(new Terminal(usual));
    }

    /** Delivers each key when it is pressed, including control keys, without echo. */
    public void giveKeys() {
        stty("-icanon", "-echo", "-isig", "min", "1");
    }

    /**
     * Makes a read of {@code System.in} return the end of the input after a second without a key. It can be read again
     * afterwards. Ctrl-C still ends the process.
     */
    public void giveKeysOfOneSecond() {
        stty("-icanon", "-echo", "min", "0", "time", "10");
    }

    /** Restores the original settings. */
    public void restore() {
        stty(usual);
    }

    /** The width, in characters. */
    public int columns() {
        String[] size = stty("size").split(" ");
        return size.length == 2 && size[1].matches("[1-9][0-9]{0,3}") ? Integer.parseInt(size[1]) : USUAL_COLUMNS;
    }

    /** Runs {@code stty} and returns its output; empty if there is no terminal, or no such program. */
    private static String stty(String... words) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(words));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return process.waitFor() == 0 ? said : "";
        } catch (IOException e) {
            // Without it, lines are read without editing.
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
