package org.consort.launcher;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.launcher.EditedLine.State;
import org.consort.launcher.client.Terminal;

/**
 * Reads lines from a terminal, with line editing and a history in a file. The terminal is in raw mode only while a line is edited, so that Ctrl-C can
 * end a command that hangs.
 */
final class Prompt {

    private static final String TEXT = "consort> ";
    private static final int MOST_KEPT = 500;

    private final Terminal terminal;
    private final Path file;
    private final List<String> history = new ArrayList<>();
    private final Reader keys = new InputStreamReader(System.in, StandardCharsets.UTF_8);
    private List<String> commands = List.of();

    /** Reads the history file if it exists. */
    Prompt(Terminal terminal, Path historyFile) throws IOException {
        this.terminal = terminal;
        this.file = historyFile;
        if (Files.isReadable(file)) {
            history.addAll(Files.readAllLines(file));
        }
    }

    /** Sets the words to which Tab completes. */
    void learn(List<String> known) {
        commands = List.copyOf(known);
    }

    /** Returns the next line, or empty at the end of the input. */
    Optional<String> read() throws IOException {
        Optional<String> line = read(TEXT, history);
        if (line.isPresent()) {
            keep(line.get());
        }
        return line;
    }

    /** Returns the answer to a question, which does not go into the history. */
    Optional<String> read(String question) throws IOException {
        return read(question, List.of());
    }

    private Optional<String> read(String text, List<String> earlier) throws IOException {
        terminal.giveKeys();
        try {
            while (true) {
                EditedLine line = new EditedLine(earlier, commands);
                State state = edit(line, text);
                System.out.println();
                if (state != State.DROPPED) {
                    return state == State.END ? Optional.empty() : Optional.of(line.text());
                }
            }
        } finally {
            terminal.restore();
        }
    }

    private State edit(EditedLine line, String text) throws IOException {
        int room = Math.max(10, terminal.columns() - text.length() - 1);
        State state = State.OPEN;
        while (state == State.OPEN) {
            draw(line, text, room);
            int key = keys.read();
            state = key < 0 ? State.END : line.key(key);
            if (!line.choices().isEmpty()) {
                System.out.println();
                System.out.println(String.join("   ", line.choices()));
            }
        }
        return state;
    }

    /** If the line is longer than the terminal is wide, shows the part before the cursor. */
    private static void draw(EditedLine line, String text, int room) {
        int from = Math.max(0, line.cursor() - room);
        String shown = line.text().substring(from, Math.min(line.text().length(), from + room));
        int left = shown.length() - (line.cursor() - from);
        System.out.print("\r\u001b[K" + text + shown + (left == 0 ? "" : "\u001b[" + left + "D"));
        System.out.flush();
    }

    private void keep(String line) throws IOException {
        if (line.isBlank() || !history.isEmpty() && line.equals(history.get(history.size() - 1))) {
            return;
        }
        history.add(line);
        if (Files.isWritable(file.toAbsolutePath().getParent())) {
            Files.write(file, history.subList(Math.max(0, history.size() - MOST_KEPT), history.size()));
        }
    }
}
