package org.consort.shell;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The help for commands: usages, examples, and completions for the Tab key. */
final class CommandHelp {

    private static final String SCOPE = "consort:";

    private static final List<String> USAGES = List.of(
            GroupCommands.GROUP_USAGE,
            GroupCommands.SUBMIT_USAGE,
            StackCommand.USAGE,
            GroupCommands.VERSIONS_USAGE,
            GroupCommands.STATUS_USAGE,
            DatabaseCommands.USAGE,
            MemoryCommands.USAGE,
            EquilibriumCommands.USAGE,
            ServiceCommands.USAGE,
            JobCommands.USAGE,
            FeatureCommands.USAGE);

    static final String OVERVIEW = """
            group list                        the groups, their states, and the reasons for them
            group view|members [GROUP]        the agreed membership
            group history [GROUP] [--last N]  the head and latest records of the change history
            submit [GROUP] TEXT               submit a message; put quotes around a text that contains spaces
            stack show [GROUP]                the current stack, with its settings and counters
            stack list                        the protocols, transports and models installed in this container
            stack set [GROUP] PROTOCOL [K=V]  switch to another protocol, to other protocol settings,
                                              or to another transport (--transport NAME)
            versions list|raise [GROUP]       the version levels; raising them can't be undone
            db tables|scan TABLE|get TABLE KEY|put TABLE KEY VALUE|locks   the group's database
            memory list|read REGION OFFSET|write REGION OFFSET VALUE   the group's shared memory
            equilibrium list|propose NAME VALUE|view NAME|freeze NAME   agreements outside the log
            service list|remove SERVICE       the group's replicated services, and their replicas
            job submit COMMAND|list|show ID|output ID|cancel ID|history   the group's jobs, if it has a scheduler
            feature install FILE|update FILE|remove NAME|list|show NAME|history   deploy bundles to all members or to none
            status                            the health of this node, and any problems
            help COMMAND                      all options of a command, with examples
            felix:help                        the commands of the OSGi framework (lb, scr:list, ...)
            GROUP is optional if the node is in only one group. All commands accept --json. --watch, as the last argument, repeats a
            read-only command until you press a key. Destructive commands ask for confirmation or require --force.
            """;

    static final List<String> EXAMPLES = """
            group members --watch
            group history orders --last 5 --json
            submit 'two chairs'
            submit orders 'two chairs' --level reliable
            stack show --watch
            stack set quorum
            stack set orders ring resilience=2 --transport aeron
            versions raise orders
            status --wait 30
            db create stock --quota 1000000
            db put stock chairs twelve
            db put stock chairs eleven --if 7367175782400007
            db scan stock ch --limit 10
            memory create counters 4096
            memory add counters 8 1
            memory read counters 0 --length 64
            equilibrium open load average --epsilon 0.01
            equilibrium propose load 0.7
            equilibrium view load --watch
            service list --json
            job submit tar czf backup.tgz data --time 600
            job submit --shell 'sort names | uniq' --after first
            job list --watch
            feature install shop.json --dry-run
            feature update shop.json --where role=worker --timeout 120
            feature history --last 5
            """.lines().toList();

    private CommandHelp() {}

    /** Returns the usage of a command by its name without the scope; empty if it is not one of Consort's. */
    static Optional<String> of(String command) {
        return USAGES.stream()
                .filter(usage -> name(usage).equals(command))
                .findFirst()
                .map(CommandHelp::page);
    }

    /** Returns a usage with examples. */
    static String page(String usage) {
        List<String> lines = new ArrayList<>(List.of("usage: " + usage));
        EXAMPLES.stream()
                .filter(example -> example.startsWith(name(usage) + " "))
                .forEach(example -> lines.add("   e.g. " + example));
        return String.join(System.lineSeparator(), lines);
    }

    /**
     * Returns the words with which a line can begin, and the options of each command as {@code command --option}.
     * Commands of other bundles have their scope as a prefix.
     */
    static Collection<String> beginnings(Collection<String> commands) {
        Collection<String> all = new TreeSet<>(List.of("exit", "help"));
        commands.stream().filter(command -> !command.startsWith(SCOPE)).forEach(all::add);
        for (String usage : USAGES) {
            String name = name(usage);
            all.add("help " + name);
            List<String> verbs = verbs(usage);
            verbs.forEach(verb -> all.add(name + " " + verb));
            if (verbs.isEmpty()) {
                all.add(name);
            }
            Pattern.compile("\\[(--[a-z-]+)")
                    .matcher(usage)
                    .results()
                    .forEach(option -> all.add(name + " " + option.group(1)));
        }
        return all;
    }

    private static String name(String usage) {
        return usage.substring(SCOPE.length(), usage.indexOf(' '));
    }

    /** Returns the first word of each alternative in a usage. */
    private static List<String> verbs(String usage) {
        String words = usage.substring(usage.indexOf(' ')).replaceAll("\\[[^]]*]", "");
        return Pattern.compile("(?:^|\\|) *([a-z]+)")
                .matcher(words)
                .results()
                .map(verb -> verb.group(1))
                .toList();
    }
}
