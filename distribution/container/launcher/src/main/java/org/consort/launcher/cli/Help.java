package org.consort.launcher.cli;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandLine;

/** The help text and the tab completions of the command-line tool. */
final class Help {

    /**
     * The commands that the launcher runs itself. Each entry has a usage line, which also defines the options, a
     * summary line, and optional details.
     */
    static final List<String> COMMANDS = List.of("""
        create [--name NAME] [--port PORT] [--seeds ADDRESSES] [--secrets FILE] [--home DIR]
        Create a home for a container
        The name must be unique in the node's groups. HTTP uses PORT + 80.
        Seeds are where to look for the group: 127.0.0.1:7801,127.0.0.1:7802. The first seed bootstraps it.
        FILE has NAME = SECRET lines. By default, all homes that you create share ~/.config/consort/secrets.

        start [--wait DURATION] [--home DIR]
        Start a container in the background, and wait until it has joined its groups (30s)

        run [--home DIR]
        Run a container in the foreground

        stop [--force] [--drop-state] [--home DIR]
        Hand the node's work over to other nodes, save the state of groups in memory, and stop the container
        The hand-over takes at most 90 s by default. --force skips it, and kills a container that hangs for 20 s.
        Without --force, the command refuses if the node runs work that can't be handed over, or can't save its state.
        --drop-state deletes this node's state of its groups in memory, also if the container is not running.

        status [--wait DURATION] [--local] [--json] [--watch] [--home DIR]
        Show the groups and any problems. Exit code 0: healthy, 1: not running, 2: unhealthy
        --wait waits for the node to start and become healthy. --local ignores missing voters.

        shell [COMMAND] [--home DIR]
        Open the container's shell, or run one command in it

        upgrade ARCHIVE [--wait DURATION] [--force] [--home DIR]
        Replace this distribution by an archive or a folder, and restart the container
        Your data and your files in etc and deploy are kept. --force upgrades even if that loses running work.
        If the distribution is a symbolic link, the new version goes next to the old one, and the link is switched.
        A container that was started with 'run' needs such a link. It keeps running: restart it with its service manager.
        Exit code 1: nothing has changed, 2: the new version is installed, but has not started within --wait (300s).

        backup FILE [--group GROUP] [--home DIR]
        Save the state of a running group in a new file

        restore FILE [--group GROUP] [--to LOG-DIRECTORY] [--home DIR]
        Put a backup into a stopped node without a log, which then bootstraps the group from it

        log verify|dump|export PATH [--until INDEX] [--to FILE] [--home DIR]
        Check or read a backup, or the directory data/log-GROUP of a stopped node
        dump lists the entries. export prints the database's rows as JSON or, with --to, writes a new backup.
        --until omits later entries.

        migrate PATH... [--to FILE] [--drop-service NAME]
        Convert a backup, or the logs of stopped nodes, from format 1 to a backup that this version restores
        Name the logs of all nodes, because only the replicas of a service have its state. Nothing else is changed.
        --drop-service leaves out a service, and may be repeated.

        doctor [--home DIR]
        Check a running or stopped node, and suggest fixes
        It checks the configuration, secrets, ports, clock and seeds, and changes nothing.
        Exit code 0: no problems found, 1: problems found, 2: no such home.

        sandbox [start|status|stop] [--members N] [--transport tcp|aeron] [--folder DIR] [--wait DURATION] [--force]
        Start a group of three for experiments, with homes in ./sandbox
        Run the command again to restart members that have stopped.

        demo [--members N] [--transport tcp|aeron] [--input FILE] [--rate LINES] [--form-within DURATION] [--folder DIR] [--ratis] [--keep-running] [--plain]
        Send a text through a group while killing and pausing members
        At the end, every member must have the same history and every line exactly once. Otherwise the exit code is 1.
          --members       number of containers, 3 to 9 (3)
          --input         any text file, up to 32 MiB (Milton's Paradise Lost, 10,596 lines)
          --rate          lines per second (so that the text lasts 12 s, at most 2000)
          --form-within   fail if the group takes longer to form (by default, the time is only reported)
          --folder        where the containers' homes are created (a new temporary folder)
          --ratis         also switch to Apache Ratis
          --keep-running  leave the group running at the end, and print how to reach it
          --plain         print plain lines, no live display

        example control|database|equilibrium|memory
        Run the example of a model's guide in three processes
        It prints their IDs. If you kill one, a replacement continues its work.

        prepare
        Create class archives for this Java version, so that containers and commands start faster

        completion bash|zsh
        Print a script that completes commands and options
        Load it with: source <(consort completion bash)

        version
        Print the version

        help [COMMAND]
        List the commands, or explain one""".split("\n\n"));

    /** The options that select the node for a command of the {@link CommandCatalogue}. */
    static final String NODE_OPTIONS = " [--home DIR] [--at HOST:PORT] [--token FILE]";

    static final String NODE_HELP = """
        The command line uses the admin socket in --home DIR, or HTTP with --at HOST:PORT and --token FILE.
        There, '-' as a message or a row's value reads the standard input.
        """;

    static final String HOME_HELP = """
        --home DIR is the container's folder. The default is CONSORT_HOME or, if that is not set, the distribution.
        JAVA_HOME selects Java (17 or later), and etc/jvm.options and CONSORT_OPTS add options to the container's JVM.
        """;

    private static final String BASH = """
        _consort() {
            local word=${COMP_WORDS[COMP_CWORD]} program=${COMP_WORDS[0]/#\\~/$HOME} kind
            case $COMP_CWORD:$word in
                1:*) kind=commands ;;
                *:-*) kind=options ;;
                2:*) kind=subcommands ;;
                *) return 0 ;;
            esac
            COMPREPLY=($(compgen -W "$("$program" completion -- $kind "${COMP_WORDS[1]}" 2>/dev/null)" -- "$word"))
        }
        complete -o default -F _consort consort""";

    private final List<Tool> tools;

    /**
     * Supplies the command catalogue lazily. Most of the launcher's own commands never use it, and so do not have to
     * load the API.
     */
    private final Supplier<CommandCatalogue> catalogue;

    private Help(List<Tool> tools, Supplier<CommandCatalogue> catalogue) {
        this.tools = tools;
        this.catalogue = catalogue;
    }

    /** Returns the help for the commands of all jars on the class path. */
    static Help installed() {
        CommandCatalogue all = CommandCatalogue.onClassPath();
        return new Help(
                ServiceLoader.load(Tool.class).stream()
                        .map(ServiceLoader.Provider::get)
                        .sorted(Comparator.comparing(Tool::help))
                        .toList(),
                () -> all);
    }

    /**
     * Returns a help that includes the given command if the command is installed. The slow search of the class path is
     * skipped for the core commands.
     */
    static Help forCommand(String verb) {
        Help core = new Help(List.of(), () -> CommandCatalogue.CORE);
        boolean isComplete = !verb.matches("help|completion|inventory")
                && (!usage(verb).isEmpty() || core.verbs().contains(verb));
        return isComplete ? core : installed();
    }

    /** Returns a copy of this help with another catalogue of group commands. */
    Help with(CommandCatalogue other) {
        return new Help(tools, () -> other);
    }

    CommandCatalogue catalogue() {
        return catalogue.get();
    }

    Optional<Tool> tool(String verb) {
        return tools.stream().filter(tool -> name(tool.help()).equals(verb)).findFirst();
    }

    /** Returns the help entries of the commands that run in the launcher: its own commands, and those of the tools. */
    List<String> entries() {
        return Stream.concat(COMMANDS.stream(), tools.stream().map(Tool::help)).toList();
    }

    /** Returns the usage line of one of the launcher's own commands, or an empty string for any other command. */
    static String usage(String verb) {
        return entry(COMMANDS, verb).split("\n", 2)[0];
    }

    private static String entry(List<String> entries, String verb) {
        for (String entry : entries) {
            if (name(entry).equals(verb)) {
                return entry;
            }
        }
        return "";
    }

    static String name(String entry) {
        return entry.replace('\n', ' ').split(" ", 2)[0];
    }

    List<String> verbs() {
        return Stream.concat(entries().stream().map(Help::name), catalogue().verbs().stream())
                .distinct()
                .toList();
    }

    String overview() {
        StringBuilder text = new StringBuilder("usage: consort COMMAND [...]\n\n");
        entries()
                .forEach(entry -> text.append("  " + name(entry)
                        + " ".repeat(Math.max(1, 12 - name(entry).length())) + entry.split("\n", -1)[1] + "\n"));
        return text + "\nFor the groups of a running node, also in its shell:\n\n"
                + catalogue().overview() + "\n" + HOME_HELP;
    }

    String of(String verb) {
        String entry = entry(entries(), verb);
        String requests = catalogue().of(verb).isEmpty() ? "" : catalogue().help("consort ", verb) + NODE_HELP;
        return entry.isEmpty()
                ? requests
                : "usage: consort " + entry.replaceFirst("\n(.*)", "\n\n$1.") + "\n"
                        + (requests.isEmpty() ? "" : "\n" + requests)
                        + (entry.lines().findFirst().orElseThrow().contains("--home") ? "\n" + HOME_HELP : "");
    }

    /** Returns the completion script for a shell, or the completion candidates that the script requests. */
    List<String> completion(List<String> words) {
        String verb = words.size() > 1 ? words.get(1) : "";
        return switch (words.isEmpty() ? "" : words.get(0)) {
            case "bash" -> List.of(BASH);
            case "zsh" ->
                List.of(
                        "(( $+functions[compdef] )) || { autoload -Uz compinit && compinit; }",
                        "autoload -Uz bashcompinit && bashcompinit",
                        BASH);
            case "commands" -> verbs();
            case "options" -> List.copyOf(CommandLine.options(of(verb)).keySet());
            case "subcommands" ->
                catalogue().verbs().contains(verb)
                        ? catalogue().subcommands(verb)
                        : List.of(entry(entries(), verb)
                                .split("\n", 2)[0]
                                .replaceFirst("\\w+ ?\\[?([a-z|]*).*", "$1")
                                .split("\\|"));
            default -> throw new IllegalArgumentException("'completion' requires bash or zsh");
        };
    }
}
