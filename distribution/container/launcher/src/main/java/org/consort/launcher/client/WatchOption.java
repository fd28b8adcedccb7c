package org.consort.launcher.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consort.commands.CommandException;

/** Implements {@code --watch}: repeats a command every second and shows its latest output, until a key is pressed. */
public final class WatchOption {

    /** The name of the option, for use in lists of options. */
    public static final String OPTION = "--watch";

    private static final String CLEAR = "\u001b[2J";
    private static final String TOP = "\u001b[H";
    private static final String NO_MORE_IN_LINE = "\u001b[K";
    private static final String NO_MORE_BELOW = "\u001b[J";

    /** A command that prints its output and returns an exit code. */
    public interface Task {
        /** Runs the command once. */
        int run() throws IOException;
    }

    private final Task task;
    private String output = "";

    private WatchOption(Task task) {
        this.task = task;
    }

    /**
     * Returns true if a shell line ends with {@code --watch}. Returns false if the line may contain several commands,
     * or if the option may be part of a text or a comment.
     */
    public static boolean isWanted(String line) {
        return line.strip().matches("[^;|&(){}#\\n]* " + OPTION) && !line.contains(" -- ") && !line.contains(" //");
    }

    /**
     * Repeats a task until a key is pressed, or returns immediately if the first run fails. Without a terminal, prints
     * the outputs one below the other until the standard output is closed.
     *
     * @return the exit code of the first run
     */
    public static int until(Optional<Terminal> terminal, Task task) throws IOException {
        WatchOption watch = new WatchOption(task);
        int code = watch.refresh();
        if (code != 0 || terminal.isEmpty()) {
            System.out.print(watch.output);
            while (code == 0 && !System.out.checkError()) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                watch.refresh();
                System.out.print(watch.output);
            }
            return code;
        }
        System.out.print(CLEAR);
        watch.draw();
        terminal.get().repeatUntilKey(() -> {
            watch.refresh();
            watch.draw();
        });
        return code;
    }

    /**
     * Runs the task once, and captures its output. An error is shown like any other output, because it may be gone a
     * second later.
     */
    private int refresh() {
        PrintStream out = System.out;
        PrintStream errors = System.err;
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(captured, true, StandardCharsets.UTF_8);
        System.setOut(both);
        System.setErr(both);
        int code = 1;
        try {
            code = task.run();
        } catch (CommandException e) {
            code = e.report(both);
        } catch (IOException e) {
            both.println("consort: " + e.getMessage());
        } finally {
            System.setOut(out);
            System.setErr(errors);
        }
        output = captured.toString(StandardCharsets.UTF_8);
        return code;
    }

    /** Overwrites the previous output in place, because clearing the screen first would flicker. */
    private void draw() {
        System.out.print(TOP + output.replace("\n", NO_MORE_IN_LINE + "\n") + NO_MORE_BELOW);
        System.out.flush();
    }
}
