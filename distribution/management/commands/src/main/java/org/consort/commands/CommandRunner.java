package org.consort.commands;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.PlainText;

/** Runs one command of the {@link CommandCatalogue}. All failures are {@link CommandException}s. */
public final class CommandRunner {

    private final Command command;
    private final CommandLine line;
    private final Map<String, Object> values;

    /**
     * Parses a command. Without a subcommand, the verb's first subcommand is used.
     *
     * @param words the command line, which must begin with a verb of the catalogue
     * @param moreOptions the usage of options that the caller evaluates
     */
    public CommandRunner(CommandCatalogue catalogue, List<String> words, String moreOptions) {
        String verb = words.get(0);
        List<Command> candidates = catalogue.of(verb);
        try {
            String first = candidates.get(0).name();
            boolean hasSubcommand =
                    !first.equals(verb) && words.size() > 1 && !words.get(1).startsWith("--");
            if (hasSubcommand && !catalogue.subcommands(verb).contains(words.get(1))) {
                throw CommandLine.unknown("subcommand", words.get(1), catalogue.subcommands(verb));
            }
            candidates = catalogue.of(hasSubcommand ? verb + " " + words.get(1) : first);
            Command last = candidates.get(candidates.size() - 1);
            command = last.accepts(words) ? last : candidates.get(0);
            line = new CommandLine(
                    command.usage() + " " + CommandCatalogue.OPTIONS + moreOptions,
                    words.subList(hasSubcommand ? 2 : 1, words.size()));
            values = command.bind(line);
            if (line.has("--group") && values.containsKey("GROUP")) {
                throw new IllegalArgumentException("the group is given twice, as '" + values.get("GROUP")
                        + "' and with --group; put quotes around an argument that contains spaces");
            }
            if (line.has("--watch") && !command.method().equals("GET")) {
                throw new IllegalArgumentException("--watch works only with read-only commands");
            }
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    CommandException.ERROR,
                    PlainText.line(String.valueOf(e.getMessage()))
                            + candidates.stream()
                                    .map(each -> "\nusage: " + each.usage())
                                    .collect(Collectors.joining()));
        }
    }

    /**
     * Returns true if the words after a verb request help. A {@code -h} that follows the name of a program to run is an
     * argument of that program, not a request for help.
     */
    public static boolean wantsHelp(CommandCatalogue catalogue, String verb, List<String> words, String moreOptions) {
        if (!CommandLine.hasFlag(words, "-h")
                || CommandLine.hasFlag(words, "--help")
                || !catalogue.verbs().contains(verb)) {
            return CommandLine.wantsHelp(words);
        }
        List<String> before = Stream.concat(Stream.of(verb), words.stream().limit(words.indexOf("-h")))
                .toList();
        try {
            return !new CommandRunner(catalogue, before, moreOptions)
                    .command
                    .usage()
                    .contains(" COMMAND...");
        } catch (CommandException incomplete) {
            return true;
        }
    }

    /** Returns the parsed command line. */
    public CommandLine line() {
        return line;
    }

    /** Sends the request and prints the response. File names are resolved against the given directory. */
    public void run(Endpoint node, Path directory, PrintStream out) {
        if (!command.loss.isEmpty() && !line.has("--force")) {
            throw CommandException.unconfirmed(
                    "--force", PlainText.line(Command.fill(command.loss, values)) + " would be lost");
        }
        Consumer<String> progress = text -> {
            if (!text.isEmpty() && !line.has("--json")) {
                out.println(PlainText.line(text));
            }
        };
        try {
            Conversation conversation = new Conversation(node, directory, values, progress);
            Endpoint.Request request = request(conversation);
            String text = command.sender.send(conversation, request);
            if (line.has("--json")) {
                // JSON has the same escape sequences, so this does not change its meaning.
                out.println(PlainText.line(text));
            }
            Map<String, Object> response = Json.parse(text);
            boolean succeeded = response.entrySet().containsAll(command.success.entrySet());
            if (!line.has("--json") && (succeeded || !request.isStreamed())) {
                command.after.accept(values, response);
                ResponseTable.printAll(command.tables, response, out);
            }
            if (!succeeded) {
                // A streamed response has status 200 even if it ends with an error.
                throw new CommandException(
                        CommandException.FAILED,
                        PlainText.line(Objects.toString(response.getOrDefault("summary", response.get("detail")), "")));
            }
        } catch (IllegalArgumentException | IOException e) {
            throw new CommandException(CommandException.ERROR, PlainText.line(String.valueOf(e.getMessage())));
        }
    }

    private Endpoint.Request request(Conversation conversation) throws IOException {
        Endpoint node = conversation.node();
        // A handler that does its own waiting uses at most three quarters of the request's timeout.
        Optional<Duration> timeout = values.get("--wait") instanceof Long millis
                ? Optional.of(Duration.ofMillis(millis * 4 / 3).plusSeconds(10))
                : line.duration("--wait");
        Optional<byte[]> body = Optional.empty();
        if (command.body.startsWith("{")) {
            body = Command.fillJson(Json.parse(command.body), values).map(Json::write);
        } else if (values.get(command.body) instanceof String text) {
            body = Optional.of(
                    text.equals("-") && !node.isInContainer()
                            ? System.in.readAllBytes()
                            : text.getBytes(StandardCharsets.UTF_8));
        }
        line.value("--group").ifPresent(name -> values.put("GROUP", name));
        if (command.request.contains("{GROUP}") && !values.containsKey("GROUP")) {
            values.put("GROUP", onlyGroup(conversation, timeout));
        }
        return new Endpoint.Request(command.method(), command.target(values), body, timeout);
    }

    private static String onlyGroup(Conversation conversation, Optional<Duration> timeout) throws IOException {
        List<String> names = new ArrayList<>();
        String text = conversation.send(new Endpoint.Request("GET", "/v1/groups", timeout));
        for (Object group : (List<?>) Json.parse(text).getOrDefault("groups", List.of())) {
            names.add(String.valueOf(((Map<?, ?>) group).get("name")));
        }
        if (names.size() != 1) {
            throw new IllegalArgumentException(
                    names.isEmpty()
                            ? "the node is not in any group: run 'status' there to see why"
                            : "specify a group with --group: " + String.join(", ", names));
        }
        return names.get(0);
    }
}
