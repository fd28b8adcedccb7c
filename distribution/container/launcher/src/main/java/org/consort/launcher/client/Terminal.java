package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.NonBlockingReader;

/** The user's terminal, with JLine's line editing. JLine restores the terminal's settings when the process exits. */
public final class Terminal {

    private final org.jline.terminal.Terminal terminal;
    private final LineReader reader;
    private List<String> completions = List.of();

    private Terminal() throws IOException {
        // This provider runs stty, and needs no native library.
        terminal = TerminalBuilder.builder()
                .system(true)
                .provider("exec")
                .dumb(true)
                .build();
        terminal.handle(Signal.INT, signal -> Runtime.getRuntime().exit(130));
        reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .completer((unused, line, candidates) -> complete(line, candidates))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.HISTORY_TIMESTAMPED, false)
                .option(LineReader.Option.BRACKETED_PASTE, false)
                .option(LineReader.Option.INSERT_TAB, false)
                .build();
    }

    /** Returns the terminal; empty if the input or the output is redirected, or if it is a dumb terminal. */
    public static Optional<Terminal> find() throws IOException {
        return System.console() == null
                ? Optional.empty()
                : Optional.of(new Terminal())
                        .filter(found -> !found.terminal.getType().startsWith("dumb"));
    }

    /** The width, in characters. */
    public int columns() {
        int columns = terminal.getWidth();
        return columns > 0 ? columns : 80;
    }

    /**
     * Sets the history file, and the completions: the words with which a line can begin, and options as {@code verb
     * --option}.
     */
    void configure(List<String> words, Path history) {
        completions = words;
        reader.setVariable(LineReader.HISTORY_FILE, history);
    }

    private void complete(ParsedLine line, List<Candidate> candidates) {
        boolean isOption = line.word().startsWith("-");
        List<String> before = line.words().subList(0, isOption ? 1 : line.wordIndex());
        completions.stream()
                .map(each -> List.of(each.split(" ")))
                .filter(words -> words.size() > before.size()
                        && words.subList(0, before.size()).equals(before))
                .map(words -> words.get(before.size()))
                .filter(word -> word.startsWith("-") == isOption)
                .distinct()
                .forEach(word -> candidates.add(new Candidate(word)));
    }

    /** Reads the next command or, if there is a question, its answer. Returns empty at the end of the input. */
    Optional<String> readLine(String question) {
        reader.setVariable(LineReader.DISABLE_HISTORY, !question.isEmpty());
        try {
            return Optional.of(reader.readLine(question.isEmpty() ? "consort> " : question));
        } catch (UserInterruptException e) {
            return Optional.of("");
        } catch (EndOfFileException e) {
            return Optional.empty();
        }
    }

    /** Runs a task every second, until a key is pressed. */
    void repeatUntilKey(Runnable task) throws IOException {
        Attributes saved = terminal.enterRawMode();
        try {
            while (terminal.reader().read(1000) == NonBlockingReader.READ_EXPIRED) {
                task.run();
            }
        } finally {
            terminal.setAttributes(saved);
        }
    }
}
