package org.consort.commands;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All commands for groups. Each is declared next to its route. */
public final class CommandCatalogue {

    /** In the order of the help. */
    public static final List<Command> ALL = Stream.of(
                    GroupHandlers.commands(),
                    ControlHandlers.commands(),
                    DatabaseHandlers.commands(),
                    LockHandlers.commands(),
                    InventoryHandlers.commands(),
                    MemoryHandlers.commands(),
                    AgreementHandlers.commands(),
                    ServiceHandlers.commands(),
                    JobHandlers.commands(),
                    StandbyHandlers.commands(),
                    FeatureHandlers.commands(),
                    DeploymentHandlers.commands())
            .flatMap(List::stream)
            .toList();

    /** The options that all commands have. */
    public static final String OPTIONS = "[--group GROUP] [--wait DURATION] [--json] [--watch]";

    /** Explains these options. */
    public static final String OPTIONS_HELP = """
        GROUP, or --group GROUP, is optional if the node is in only one group. --wait limits the wait for the result (30s).
        --json prints the raw response. --watch, as the last argument, repeats a read-only command until you press a key.
        A DURATION is 500ms, 30s, 10m, 2h or 1d. A SIZE is 100B, 64KiB, 512MiB or 2GiB.
        Exit code 0: success, 1: refused or failed, 2: invalid arguments or no answer.
        """;

    private CommandCatalogue() {}

    /** The first words of all commands, without duplicates. */
    public static List<String> verbs() {
        return ALL.stream()
                .map(command -> command.name().split(" ", -1)[0])
                .distinct()
                .toList();
    }

    /** The commands that begin with these words. */
    public static List<Command> of(String name) {
        return ALL.stream()
                .filter(command -> (command.usage() + " ").startsWith(name + " "))
                .toList();
    }

    /** The second words of the commands that begin with this one. */
    public static List<String> subcommands(String verb) {
        return of(verb).stream()
                .map(command -> command.name().substring(verb.length()).strip())
                .distinct()
                .toList();
    }

    /** A line for each verb, with its subcommands. */
    public static String overview() {
        return verbs().stream()
                .map(verb -> ("  " + verb + " " + String.join("|", subcommands(verb))).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    /** The help for the commands that begin with this word. The prefix is what the user types before it. */
    public static String help(String prefix, String verb) {
        return of(verb).stream()
                .map(command -> prefix + command.usage() + "\n    " + command.summary()
                        + (command.example.isEmpty() ? "" : ". Example: " + command.name() + " " + command.example)
                        + "\n")
                .collect(Collectors.joining("", "", "\n" + OPTIONS_HELP));
    }
}
