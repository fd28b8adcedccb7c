package org.consort.shell;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.commands.Command;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.CommandRunner;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Registers the commands of the {@link CommandCatalogue} in the scope {@code consort}, with {@code backup},
 * {@code help} and {@code status}.
 */
@Component(service = GogoCommands.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class GogoCommands {

    private static final String STATUS = "status [--wait DURATION] [--local] [--json] [--watch]";

    private final NodeServices node;
    private final Problems problems;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** Registers {@code status} last, because the admin socket waits for it. */
    @Activate
    public GogoCommands(BundleContext context, @Reference NodeServices node, @Reference Problems problems) {
        this.node = node;
        this.problems = problems;
        for (String verb : Stream.concat(CommandCatalogue.verbs().stream(), Stream.of("backup", "help", "status"))
                .toList()) {
            // A function gets the words as they were typed. For a method, Gogo would turn 007 into 7, and 1d into 1.0.
            Function function = (session, arguments) -> {
                execute(session, verb, arguments.stream().map(String::valueOf).toList());
                return null;
            };
            registrations.add(context.registerService(
                    Function.class,
                    function,
                    new Hashtable<>(Map.of("osgi.command.scope", "consort", "osgi.command.function", verb))));
        }
    }

    /** Unregisters the commands. */
    @Deactivate
    public void close() {
        registrations.forEach(ServiceRegistration::unregister);
    }

    /** The words with which a line can begin, and the options of each command as {@code verb --option}. */
    static Collection<String> completions() {
        Collection<String> all = new TreeSet<>(List.of("exit", "help status"));
        CommandLine.options(STATUS).keySet().forEach(option -> all.add("status " + option));
        for (String verb : CommandCatalogue.verbs()) {
            all.add("help " + verb);
            for (Command command : CommandCatalogue.of(verb)) {
                all.add(command.name());
                CommandLine.options(command.usage() + CommandCatalogue.OPTIONS)
                        .keySet()
                        .forEach(option -> all.add(verb + " " + option));
            }
        }
        return all;
    }

    private void execute(CommandSession session, String verb, List<String> words) throws InterruptedException {
        PrintStream out = session.getConsole();
        if (CommandRunner.wantsHelp(verb, words, "")) {
            out.print(help(verb));
            return;
        }
        switch (verb) {
            case "help" -> out.print(help(words.isEmpty() ? verb : words.get(0).replaceFirst("^consort:", "")));
            case "status" -> status(new CommandLine(STATUS, words), out);
            case "backup" -> backup(words, out);
            default ->
                new CommandRunner(Stream.concat(Stream.of(verb), words.stream()).toList(), "")
                        .run(new LocalEndpoint(node, out::checkError), session.currentDir(), out);
        }
    }

    private static String help(String verb) {
        if (verb.equals("help")) {
            return CommandCatalogue.overview()
                    + "  status\n\n'help COMMAND' explains a command. 'felix:help' lists those of the OSGi framework.\n";
        } else if (verb.equals("status")) {
            return STATUS + "\n    Show the health of this node, and any problems. --local ignores missing voters\n";
        } else if (CommandCatalogue.of(verb).isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + verb + "' is not a Consort command; for other commands, try: felix:help " + verb);
        }
        return CommandCatalogue.help("", verb);
    }

    private void status(CommandLine line, PrintStream out) throws InterruptedException {
        line.operands(0);
        ContainerHealth health = new ContainerHealth(
                        node::groups,
                        problems::found,
                        () -> node.featureReader().isPresent())
                .local(line.has("--local"))
                .await(line.startupWait(0), System::nanoTime, out);
        health.print(out, line.has("--json"), problems.notices());
        if (!health.isGood()) {
            throw new CommandException(CommandException.ERROR, "");
        }
    }

    /** Writes a backup to the output. Only {@code consort backup} calls this, and verifies what it receives. */
    private void backup(List<String> words, PrintStream out) {
        if (words.indexOf("--binary") != 0) {
            throw new IllegalArgumentException("run 'consort backup FILE' outside this shell");
        }
        List<Group> groups = words.size() > 1 ? List.of(node.group(words.get(1))) : node.groups();
        if (groups.size() != 1) {
            throw new IllegalArgumentException("specify one of this node's groups with --group: "
                    + groups.stream().map(Group::name).toList());
        }
        if (Outcome.of(groups.get(0).backup(out)).join() instanceof Outcome.Failure<?> failure) {
            throw new CommandException(CommandException.FAILED, failure.detail());
        }
    }
}
