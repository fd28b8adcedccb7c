package org.consort.launcher.cli;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.CommandRunner;
import org.consort.commands.Endpoint;
import org.consort.launcher.BackupCommands;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ApiClient;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.EtcFolder;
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
        System.exit(run(List.of(arguments)));
    }

    /** Runs a command, and returns its exit code. */
    public static int run(List<String> words) throws InterruptedException, ReflectiveOperationException {
        String verb = words.isEmpty()
                ? "help"
                : Map.of("--version", "version", "--help", "help", "-h", "help")
                        .getOrDefault(words.get(0), words.get(0));
        List<String> rest = words.subList(Math.min(1, words.size()), words.size());
        String usage = verb.equals("standby") && !isCandidate(rest) ? "" : Help.usage(verb);
        try {
            if (usage.isEmpty() && !CommandCatalogue.verbs().contains(verb)) {
                throw new CommandException(
                        CommandException.ERROR,
                        CommandLine.unknown("command", verb, Help.verbs()).getMessage()
                                + ". 'consort help' lists all commands");
            } else if (verb.equals("shell")) {
                return shell(rest);
            } else if (CommandRunner.wantsHelp(verb, rest, Help.NODE_OPTIONS)) {
                // The script executes the output of 'run'.
                System.out.print(verb.equals("run") ? "printf %s " + Lifecycle.quote(Help.of(verb)) : Help.of(verb));
                return 0;
            } else if (usage.startsWith("standby")) {
                return standby(usage, rest);
            }
            return usage.isEmpty()
                    ? request(new CommandRunner(words, Help.NODE_OPTIONS))
                    : dispatch(verb, new CommandLine(usage, rest));
        } catch (CommandException e) {
            return e.report(System.err);
        } catch (IllegalArgumentException e) {
            System.err.println("consort: " + e.getMessage() + "; see 'consort " + verb + " --help'");
            // For the others, code 2 would mean that the container is running.
            return usage.isEmpty() || verb.matches("backup|restore|log|doctor|sandbox|etcd|standby")
                    ? CommandException.ERROR
                    : CommandException.FAILED;
        } catch (IOException e) {
            // These have only a path as their message.
            System.err.println("consort: " + (e instanceof FileSystemException ? e : e.getMessage()));
            return usage.isEmpty() || verb.equals("doctor") ? CommandException.ERROR : CommandException.FAILED;
        }
    }

    private static int dispatch(String verb, CommandLine line)
            throws IOException, InterruptedException, ReflectiveOperationException {
        Path home = home(line);
        Lifecycle container = new Lifecycle(BASE, home);
        List<String> operands = line.operands(Help.usage(verb).matches("\\w+( \\[--.*)?") ? 0 : 2);
        switch (verb) {
            case "create" -> new CreateCommand(BASE, home, line).run();
            case "run" -> System.out.println(container.run());
            case "stop" -> {
                if (line.has("--force")) {
                    container.stopNow();
                } else {
                    container.stop(false);
                }
            }
            case "example" -> ExampleRun.run(operands);
            case "prepare" -> Lifecycle.archiveClasses(BASE);
            case "completion" -> Help.completion(operands).forEach(System.out::println);
            case "version" ->
                System.out.println("consort " + Main.class.getPackage().getImplementationVersion());
            default -> {
                return switch (verb) {
                    case "start" -> container.start(line.startupWait(30));
                    case "upgrade" -> new UpgradeCommand(BASE, home, line).run();
                    case "status" -> container.status(line);
                    case "backup", "restore", "log" -> BackupCommands.run(verb, line, home);
                    case "doctor" -> Doctor.run(home.normalize());
                    case "sandbox", "etcd" -> new Sandbox(BASE, verb, line).run();
                    case "demo" -> demo(line);
                    default -> help(operands);
                };
            }
        }
        return 0;
    }

    private static int help(List<String> operands) {
        if (!operands.isEmpty() && !Help.verbs().contains(operands.get(0))) {
            throw CommandLine.unknown("command", operands.get(0), Help.verbs());
        }
        System.out.print(operands.isEmpty() ? Help.overview() : Help.of(operands.get(0)));
        return 0;
    }

    private static Path home(CommandLine line) {
        if (line.values("--home").contains("")) {
            throw new IllegalArgumentException("--home requires a folder");
        }
        String home = line.value("--home").orElse(System.getenv().getOrDefault("CONSORT_HOME", ""));
        return home.isEmpty() ? BASE : Path.of(home).toAbsolutePath();
    }

    /** All words but {@code --home DIR} are for the container's shell. */
    private static int shell(List<String> words) throws IOException {
        List<String> own = new ArrayList<>();
        List<String> command = new ArrayList<>();
        String previous = "";
        for (String word : words) {
            (previous.equals("--home") || word.matches("--home(=.*)?") ? own : command).add(word);
            previous = word;
        }
        if (command.size() == 1 && CommandLine.wantsHelp(command)) {
            return help(List.of("shell"));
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

    private static Endpoint endpoint(CommandLine line) throws IOException {
        Optional<String> tokens = line.value("--token");
        if (line.has("--at")) {
            return new ApiClient(
                    line.value("--at").orElseThrow(),
                    tokens.isPresent() ? ApiClient.token(Path.of(tokens.get())) : Optional.empty());
        } else if (tokens.isPresent()) {
            throw new IllegalArgumentException("--token requires --at HOST:PORT");
        }
        Path home = home(line);
        // Other users of the machine have the rights of an HTTP client without a token.
        return ContainerProcess.isForeign(home)
                ? new EtcFolder(home)
                        .api()
                        .orElseThrow(() -> new IOException(
                                home + " belongs to another user, and has no HTTP API: run the command as that user"))
                : new AdminSocket(home);
    }

    /** Whether the words after {@code standby} start a candidate. The other forms are requests to a node. */
    private static boolean isCandidate(List<String> words) {
        return !words.isEmpty()
                && !CommandCatalogue.subcommands("standby").contains(words.get(0))
                && (words.contains("--") || !words.get(0).startsWith("-"));
    }

    /** The candidate is an optional jar. */
    private static int standby(String usage, List<String> words) throws IOException, ReflectiveOperationException {
        // A mistyped subcommand, or a check without its quotes, must not start a program.
        List<String> own = words.subList(0, Math.max(0, words.indexOf("--")));
        if (new CommandLine(usage, own).operands(1).isEmpty()) {
            throw new IllegalArgumentException("expected 'list', 'move SERVICE', or 'SERVICE -- PROGRAM'");
        }
        CommandLine line = new CommandLine(usage, words);
        try {
            Class.forName("org.consort.standby.Candidate")
                    .getMethod("run", Endpoint.class, CommandLine.class)
                    .invoke(null, endpoint(line), line);
            return 0;
        } catch (ClassNotFoundException e) {
            throw new IOException("this command needs lib/consort-standby.jar: copy it from the distribution", e);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            } else if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        }
    }

    /** The demo is a jar of its own, because it is also a bundle. */
    private static int demo(CommandLine line) throws IOException, ReflectiveOperationException {
        if (line.has("--folder")) {
            new TrustedPaths(BASE)
                    .checkHomes(Path.of(line.value("--folder").orElseThrow()).toAbsolutePath());
        }
        Lifecycle.archiveClasses(BASE);
        int columns =
                line.has("--plain") ? 0 : Terminal.find().map(Terminal::columns).orElse(0);
        return (int) Class.forName("org.consort.demo.driver.Main")
                .getMethod("run", Path.class, CommandLine.class, int.class)
                .invoke(null, BASE, line, columns);
    }
}
