package org.consort.commands;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The catalogue of commands that operate on groups. Each command is declared next to its route. Immutable. */
public final class CommandCatalogue {

    /** The commands that exist without any extension. */
    public static final CommandCatalogue CORE = new CommandCatalogue(Stream.of(
                    GroupHandlers.commands(),
                    ControlHandlers.commands(),
                    DatabaseHandlers.commands(),
                    LockHandlers.commands(),
                    InventoryHandlers.commands(),
                    MemoryHandlers.commands(),
                    AgreementHandlers.commands(),
                    ServiceHandlers.commands())
            .flatMap(List::stream)
            .toList());

    /** The options that all commands have. */
    public static final String OPTIONS = "[--group GROUP] [--wait DURATION] [--json] [--watch]";

    /** The help text for the options that all commands have. */
    public static final String OPTIONS_HELP = """
        GROUP, or --group GROUP, is optional if the node is in only one group. --wait limits the wait for the result (30s).
        --json prints the raw response. --watch, as the last argument, repeats a read-only command until you press a key.
        A DURATION is 500ms, 30s, 10m, 2h or 1d. A SIZE is 100B, 64KiB, 512MiB or 2GiB.
        Exit code 0: success, 1: refused or failed, 2: invalid arguments or no answer.
        """;

    static final String EXTENSIONS_PATH = "/v1/extensions";

    private final List<Command> all;

    private CommandCatalogue(List<Command> all) {
        this.all = all;
    }

    /** Returns a catalogue of the core commands, one command for each of the given lists, and the given commands. */
    static CommandCatalogue of(List<InventoryList> lists, List<Command> commands) {
        return CORE.with(lists.stream().map(InventoryHandlers::command).toList())
                .with(commands);
    }

    /** Returns the core commands and the commands of the extensions on the class path. */
    public static CommandCatalogue onClassPath() {
        List<Extension> extensions = ServiceLoader.load(Extension.class).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(Extension::name))
                .toList();
        return of(
                extensions.stream().flatMap(each -> each.lists().stream()).toList(),
                extensions.stream().flatMap(each -> each.commands().stream()).toList());
    }

    /**
     * Asks a node for its commands. Commands with custom steps are omitted, because code is never loaded from a node.
     *
     * @throws IOException if the node does not answer, or refuses the request
     */
    public static CommandCatalogue at(Endpoint node) throws IOException {
        if (!(node.get(EXTENSIONS_PATH).get("extensions") instanceof List<?> extensions)) {
            throw new IOException(node + " has refused to list its commands");
        }
        return CORE.with(extensions.stream()
                .flatMap(each -> each instanceof Map<?, ?> map && map.get("commands") instanceof List<?> commands
                        ? commands.stream()
                        : Stream.empty())
                .map(description -> Command.of((Map<?, ?>) description))
                .toList());
    }

    /**
     * Returns a catalogue with additional commands. Each is placed after the existing commands with the same first
     * word, or at the end if there are none.
     */
    private CommandCatalogue with(List<Command> more) {
        Map<String, List<Command>> byVerb = Stream.concat(all.stream(), more.stream())
                .collect(Collectors.groupingBy(Command::verb, LinkedHashMap::new, Collectors.toList()));
        return new CommandCatalogue(
                byVerb.values().stream().flatMap(List::stream).toList());
    }

    /** Returns all commands, in the order in which the help lists them. */
    public List<Command> all() {
        return all;
    }

    /**
     * Returns true if a command begins with the given words. The second word is checked only if the first word requires
     * a subcommand.
     */
    public boolean has(List<String> words) {
        List<String> subcommands = subcommands(words.get(0));
        return !subcommands.isEmpty()
                && (subcommands.contains("")
                        || words.size() < 2
                        || words.get(1).startsWith("-")
                        || subcommands.contains(words.get(1)));
    }

    /** Returns the first words of all commands, without duplicates. */
    public List<String> verbs() {
        return all.stream().map(Command::verb).distinct().toList();
    }

    /** Returns the commands that begin with the given words. */
    public List<Command> of(String name) {
        return all.stream()
                .filter(command -> (command.usage() + " ").startsWith(name + " "))
                .toList();
    }

    /** Returns the second words of the commands that begin with the given verb. */
    public List<String> subcommands(String verb) {
        return of(verb).stream()
                .map(command -> command.name().substring(verb.length()).strip())
                .distinct()
                .toList();
    }

    /** Returns one line for each verb, which lists the verb's subcommands. */
    public String overview() {
        return verbs().stream()
                .map(verb -> ("  " + verb + " " + String.join("|", subcommands(verb))).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Returns the help for the commands that begin with the given verb. The prefix is the text that the user types
     * before the verb.
     */
    public String help(String prefix, String verb) {
        return of(verb).stream()
                .map(command -> prefix + command.usage() + "\n    " + command.summary()
                        + (command.example.isEmpty() ? "" : ". Example: " + command.name() + " " + command.example)
                        + "\n")
                .collect(Collectors.joining("", "", "\n" + OPTIONS_HELP));
    }
}
