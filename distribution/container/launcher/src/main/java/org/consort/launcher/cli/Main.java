package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.PlainText;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.CommandRunner;
import org.consort.commands.Endpoint;
import org.consort.launcher.BackupCommands;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ApiClient;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.Terminal;
import org.consort.launcher.client.TrustedPaths;
import org.consort.launcher.client.WatchOption;
import org.consort.launcher.doctor.Doctor;
import org.consort.launcher.sandbox.ExampleRun;
import org.consort.launcher.sandbox.Sandbox;

/** The entry point of {@code bin/consort}. The system property {@code consort.base} names the distribution. */
public final class Main {

    private static final Path BASE =
            Path.of(System.getProperty("consort.base", "")).toAbsolutePath();

    private Main() {}

    /** Runs a command, and exits. */
    public static void main(String[] arguments) throws InterruptedException, ReflectiveOperationException {
        nameSelectorProvider();
        System.exit(run(List.of(arguments)));
    }

    /**
     * Names the JDK's default provider of sockets on Linux. The JDK would otherwise open every jar on the class path to
     * look for another one, which takes a fifth of a command's time.
     */
    static void nameSelectorProvider() {
        String provider = "sun.nio.ch.EPollSelectorProvider";
        if (Class.forName(Object.class.getModule(), provider) != null) {
            System.getProperties().putIfAbsent("java.nio.channels.spi.SelectorProvider", provider);
        }
    }

    /** Runs a command, and returns its exit code. */
    public static int run(List<String> words) throws InterruptedException, ReflectiveOperationException {
        String verb = words.isEmpty()
                ? "help"
                : Map.of("--version", "version", "--help", "help", "-h", "help")
                        .getOrDefault(words.get(0), words.get(0));
        List<String> rest = words.subList(Math.min(1, words.size()), words.size());
        Help help = Help.forCommand(verb);
        Optional<Tool> tool = help.tool(verb).filter(each -> each.accepts(rest));
        String usage = tool.map(Tool::usage).orElse(Help.usage(verb));
        try {
            if (usage.isEmpty() && !help.catalogue().has(words)) {
                help = withCommandsOfNode(help, words);
            }
            if (verb.equals("shell")) {
                return shell(help, rest);
            } else if (wantsHelp(help, verb, rest)) {
                // The shell script executes the output of 'run', so wrap its help text in a printf command.
                System.out.print(verb.equals("run") ? "printf %s " + Lifecycle.quote(help.of(verb)) : help.of(verb));
                return 0;
            } else if (tool.isPresent()) {
                return tool.get().run(BASE, rest);
            }
            return usage.isEmpty()
                    ? request(new CommandRunner(help.catalogue(), words, Help.NODE_OPTIONS))
                    : dispatch(help, verb, new CommandLine(usage, rest));
        } catch (CommandException e) {
            return e.report(System.err);
        } catch (IllegalArgumentException e) {
            System.err.println("consort: " + PlainText.line(String.valueOf(e.getMessage())) + "; see 'consort " + verb
                    + " --help'");
            // The remaining commands exit with code 1, because for them code 2 would mean that the container is
            // running.
            return usage.isEmpty() || tool.isPresent() || verb.matches("backup|restore|log|migrate|doctor|sandbox")
                    ? CommandException.ERROR
                    : CommandException.FAILED;
        } catch (IOException e) {
            // Print a FileSystemException with its class name, because its message is only a path.
            System.err.println("consort: "
                    + PlainText.lines(String.valueOf(e instanceof FileSystemException ? e : e.getMessage())));
            return usage.isEmpty() || verb.equals("doctor") ? CommandException.ERROR : CommandException.FAILED;
        }
    }

    private static boolean wantsHelp(Help help, String verb, List<String> words) {
        return Help.usage(verb).isEmpty()
                ? CommandRunner.wantsHelp(help.catalogue(), verb, words, Help.NODE_OPTIONS)
                : CommandLine.wantsHelp(words);
    }

    /**
     * Asks the running node for an unknown command, and returns a help that includes it. The node may have commands
     * that are not on the class path, for example those of a bundle in its {@code deploy/}.
     */
    private static Help withCommandsOfNode(Help installed, List<String> words) {
        String verb = words.get(0);
        boolean isKnownVerb = installed.verbs().contains(verb);
        if (isKnownVerb && !verb.equals("inventory")) {
            return installed;
        }
        String advice = ". 'consort help' lists all commands";
        try {
            CommandLine line = new CommandLine(Help.NODE_OPTIONS, select(words, "--home|--at|--token", true));
            CommandCatalogue offered = CommandCatalogue.at(endpoint(line));
            if (offered.verbs().contains(verb)) {
                return installed.with(offered);
            }
        } catch (IOException e) {
            advice += "; those of bundles in deploy/ need a node that answers";
        }
        if (isKnownVerb) {
            return installed;
        }
        throw new CommandException(
                CommandException.ERROR,
                CommandLine.unknown("command", verb, installed.verbs()).getMessage() + advice);
    }

    /**
     * Returns the options that match {@code options} together with their values or, if {@code wantsOptions} is false,
     * all other words.
     */
    private static List<String> select(List<String> words, String options, boolean wantsOptions) {
        List<String> selected = new ArrayList<>();
        String previous = "";
        for (String word : words) {
            if ((previous.matches(options) || word.matches("(" + options + ")(=.*)?")) == wantsOptions) {
                selected.add(word);
            }
            previous = word;
        }
        return selected;
    }

    private static int dispatch(Help help, String verb, CommandLine line)
            throws IOException, InterruptedException, ReflectiveOperationException {
        Path home = home(line);
        Lifecycle container = new Lifecycle(BASE, home);
        List<String> operands = line.operands(mostOperands(Help.usage(verb)));
        switch (verb) {
            case "create" -> new CreateCommand(BASE, home, line).run();
            case "run" -> System.out.println(container.run());
            case "stop" -> container.stop(line);
            case "example" -> ExampleRun.run(operands);
            case "prepare" -> ClassArchives.create(BASE);
            case "completion" -> help.completion(operands).forEach(System.out::println);
            case "version" ->
                System.out.println("consort " + Main.class.getPackage().getImplementationVersion());
            default -> {
                return switch (verb) {
                    case "start" -> container.start(line.startupWait(30));
                    case "upgrade" -> new UpgradeCommand(BASE, home, line).run();
                    case "status" -> container.status(line);
                    case "backup", "restore", "log", "migrate" -> BackupCommands.run(verb, line, home);
                    case "doctor" -> Doctor.run(home.normalize());
                    case "sandbox" -> new Sandbox(BASE, verb, line, Optional.empty()).run();
                    case "demo" -> demo(line);
                    default -> help(help, operands);
                };
            }
        }
        return 0;
    }

    private static int mostOperands(String usage) {
        return usage.matches("\\w+( \\[--.*)?") ? 0 : usage.matches("\\w+ \\w+\\.{3}.*") ? Integer.MAX_VALUE : 2;
    }

    private static int help(Help help, List<String> operands) {
        if (!operands.isEmpty() && !help.verbs().contains(operands.get(0))) {
            throw CommandLine.unknown("command", operands.get(0), help.verbs());
        }
        System.out.print(operands.isEmpty() ? help.overview() : help.of(operands.get(0)));
        return 0;
    }

    private static Path home(CommandLine line) {
        if (line.values("--home").contains("")) {
            throw new IllegalArgumentException("--home requires a folder");
        }
        String home = line.value("--home").orElse(System.getenv().getOrDefault("CONSORT_HOME", ""));
        return home.isEmpty() ? BASE : Path.of(home).toAbsolutePath();
    }

    /** Runs the {@code shell} command. All words except {@code --home DIR} are passed to the container's shell. */
    private static int shell(Help help, List<String> words) throws IOException {
        List<String> own = select(words, "--home", true);
        List<String> command = select(words, "--home", false);
        if (command.size() == 1 && CommandLine.wantsHelp(command)) {
            return help(help, List.of("shell"));
        }
        return new Lifecycle(BASE, home(new CommandLine(Help.usage("shell"), own)))
                .socket()
                .shell(String.join(" ", command));
    }

    private static int request(CommandRunner runner) throws IOException {
        Endpoint node = endpoint(runner.line());
        WatchOption.Task task = () -> {
            runner.run(node, Path.of(""), System.out);
            return 0;
        };
        return runner.line().has(WatchOption.OPTION) ? WatchOption.until(Terminal.find(), task) : task.run();
    }

    /** The node that the options {@code --home}, {@code --at} and {@code --token} select. */
    public static Endpoint endpoint(CommandLine line) throws IOException {
        Optional<String> tokens = line.value("--token");
        if (line.has("--at")) {
            return new ApiClient(
                    line.value("--at").orElseThrow(),
                    tokens.isPresent() ? ApiClient.token(Path.of(tokens.get())) : Optional.empty());
        } else if (tokens.isPresent()) {
            throw new IllegalArgumentException("--token requires --at HOST:PORT");
        }
        Path home = home(line);
        if (ContainerProcess.isForeign(home)) {
            throw new IOException(home
                    + " belongs to another user: run the command as that user, or use --at HOST:PORT --token FILE");
        }
        return new AdminSocket(home);
    }

    /** Runs the demo by reflection. The demo is in a separate jar, because it is also a bundle. */
    private static int demo(CommandLine line) throws IOException, ReflectiveOperationException {
        if (line.has("--folder")) {
            new TrustedPaths(BASE)
                    .checkHomes(Path.of(line.value("--folder").orElseThrow()).toAbsolutePath());
        }
        ClassArchives.create(BASE);
        int columns =
                line.has("--plain") ? 0 : Terminal.find().map(Terminal::columns).orElse(0);
        return (int) Class.forName("org.consort.demo.driver.Main")
                .getMethod("run", Path.class, CommandLine.class, int.class)
                .invoke(null, BASE, line, columns);
    }
}
