package org.consort.shell;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.commands.Command;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.CommandRunner;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Registers the node's current {@link CommandCatalogue} in the scope {@code consort}, with {@code backup}, {@code help}
 * and {@code status}.
 */
@Component(service = GogoCommands.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class GogoCommands {

    private static final String STATUS = "status [--wait DURATION] [--local] [--json] [--watch]";
    private static final String BACKUP = "backup FILE [--group GROUP]";

    /** Shorter than the time for which the command line waits for an answer. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(8);

    private final NodeServices node;
    private final BundleContext context;
    private final Map<String, ServiceRegistration<?>> registrations = new ConcurrentHashMap<>();
    private final Registration watch;

    /**
     * Registers the commands, and updates them whenever the node's extensions change.
     *
     * @param framework delays the commands until {@code status} can tell whether the container has started
     */
    @Activate
    public GogoCommands(
            BundleContext context,
            @Reference NodeServices node,
            @Reference(target = "(component.name=org.consort.shell.FrameworkProblems)") ProblemSource framework) {
        this.context = context;
        this.node = node;
        this.watch = node.watchExtensions(this::update);
    }

    /**
     * Brings the registered commands in line with the catalogue. Registers {@code status} last, because the admin
     * socket opens as soon as that command exists.
     */
    private void update() {
        List<String> verbs = Stream.concat(catalogue().verbs().stream(), Stream.of("backup", "help", "status"))
                .toList();
        registrations.forEach((verb, registration) -> {
            if (!verbs.contains(verb)) {
                registrations.remove(verb);
                registration.unregister();
            }
        });
        for (String verb : verbs) {
            if (!registrations.containsKey(verb)) {
                registrations.put(verb, register(verb));
            }
        }
    }

    private ServiceRegistration<?> register(String verb) {
        // Register a Function, which receives the words as they were typed. For a method, Gogo would convert 007 to 7,
        // and 1d to 1.0.
        Function function = (session, arguments) -> {
            execute(session, verb, TypedWords.of(session, arguments));
            return null;
        };
        return context.registerService(
                Function.class,
                function,
                new Hashtable<>(Map.of("osgi.command.scope", "consort", "osgi.command.function", verb)));
    }

    private CommandCatalogue catalogue() {
        return node.extensions().commands();
    }

    /** Unregisters the commands. */
    @Deactivate
    public void close() {
        watch.close();
        registrations.values().forEach(ServiceRegistration::unregister);
    }

    /** The words with which a line can begin, and the options of each command as {@code verb --option}. */
    static Collection<String> completions(CommandCatalogue catalogue) {
        Collection<String> all = new TreeSet<>(List.of("exit", "help status"));
        CommandLine.options(STATUS).keySet().forEach(option -> all.add("status " + option));
        for (String verb : catalogue.verbs()) {
            all.add("help " + verb);
            for (Command command : catalogue.of(verb)) {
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
        if (CommandRunner.wantsHelp(catalogue(), verb, words, "")) {
            out.print(help(verb));
            return;
        }
        switch (verb) {
            case "help" -> out.print(help(words.isEmpty() ? verb : words.get(0).replaceFirst("^consort:", "")));
            case "status" -> status(new CommandLine(STATUS, words), out);
            case "backup" -> backup(words, session.currentDir(), out);
            default ->
                new CommandRunner(
                                catalogue(),
                                Stream.concat(Stream.of(verb), words.stream()).toList(),
                                "")
                        .run(new LocalEndpoint(node, out::checkError), session.currentDir(), out);
        }
    }

    private String help(String verb) {
        if (verb.equals("help")) {
            return catalogue().overview()
                    + "  backup\n  status\n\n'help COMMAND' explains a command. 'felix:help' lists those of the OSGi framework.\n";
        } else if (verb.equals("status")) {
            return STATUS + "\n    Show the health of this node, and any problems. --local ignores missing voters\n";
        } else if (verb.equals("backup")) {
            return BACKUP + "\n    Save the state of a running group in a new file on this node's machine\n";
        } else if (catalogue().of(verb).isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + verb + "' is not a Consort command; for other commands, try: felix:help " + verb);
        }
        return catalogue().help("", verb);
    }

    private void status(CommandLine line, PrintStream out) throws InterruptedException {
        line.operands(0);
        StatusCommand health = new StatusCommand(
                        node::groups, () -> node.health().now(STATUS_TIMEOUT))
                .local(line.has("--local"))
                .await(line.startupWait(0), System::nanoTime, out);
        health.print(out, line.has("--json"));
        if (!health.isGood()) {
            throw CommandException.reported(CommandException.ERROR, "the node is not healthy");
        }
    }

    /**
     * Runs the {@code backup} command. With {@code --binary}, it writes the backup to the command's output instead of a
     * file. {@code consort backup} uses that mode, and verifies the data that it receives.
     */
    private void backup(List<String> words, Path directory, PrintStream out) {
        if (words.indexOf("--binary") == 0) {
            backup(onlyGroup(words.stream().skip(1).findFirst()), out);
            return;
        }
        CommandLine line = new CommandLine(BACKUP, words);
        Path file = directory
                .resolve(line.operands(1).stream()
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("usage: " + BACKUP)))
                .toAbsolutePath()
                .normalize();
        Group group = onlyGroup(line.value("--group"));
        try {
            save(group, file);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "no backup was taken: " + e);
        }
        out.println(PlainText.line("saved group '" + group.name() + "' in " + file));
    }

    /**
     * Saves a backup in a file that only the current user can read. The file gets its final name only when it is
     * complete and on disk.
     */
    private static void save(Group group, Path file) throws IOException {
        Path folder = Objects.requireNonNullElse(file.getParent(), file);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IllegalArgumentException(file + " already exists: choose another name");
        } else if (!Files.isDirectory(folder)) {
            throw new IllegalArgumentException(folder + " is not a directory: create it first");
        }
        Path draft = Files.createTempFile(folder, file.getFileName() + ".", ".part");
        try (FileOutputStream to = new FileOutputStream(draft.toFile());
                FileChannel names = FileChannel.open(folder)) {
            backup(group, to);
            to.getFD().sync();
            Files.move(draft, file);
            names.force(true);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private static void backup(Group group, OutputStream to) {
        if (Outcome.of(group.admin().backup(to)).join() instanceof Outcome.Failure<?> failure) {
            throw new CommandException(CommandException.FAILED, failure.detail());
        }
    }

    private Group onlyGroup(Optional<String> name) {
        List<Group> groups = name.map(node::group).map(List::of).orElseGet(node::groups);
        if (groups.size() != 1) {
            throw new IllegalArgumentException("specify one of this node's groups with --group: "
                    + groups.stream().map(Group::name).toList());
        }
        return groups.get(0);
    }
}
