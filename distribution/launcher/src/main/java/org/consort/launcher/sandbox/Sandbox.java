package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.launcher.client.CommandLine;
import org.consort.launcher.client.Terminal;
import org.consort.spi.NameSuggestions;

/** Implements {@code consort sandbox}: starts, shows and stops the sandbox. */
public final class Sandbox {

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG = 2;

    private static final int USUAL_MEMBERS = 3;
    private static final int MOST_MEMBERS = 9;
    private static final int STOP_SECONDS = 20;
    private static final int USUAL_WAIT_SECONDS = 60;

    private static final String USAGE = """
            usage: consort sandbox [start] [--members N] [--transport tcp|aeron] [--folder DIR] [--wait SECONDS]
                   consort sandbox status|stop [--folder DIR]

            Starts a group of containers on this machine for experiments, and leaves them running. Each has its own home in
            ./sandbox, with its configuration and logs. Run the command again to restart members that have stopped.
            """;

    private final Path folder;
    private final SandboxReport report;
    private final CommandLine line;

    private Sandbox(CommandLine line) {
        this.line = line;
        this.folder = Path.of(line.value("--folder").orElse("sandbox"));
        this.report = new SandboxReport(System.getProperty("consort.command", "consort"), folder);
    }

    /** Exits with 0 on success, 1 on failure, and 2 for an invalid command line. */
    public static void main(String[] given) throws Exception {
        List<String> all = List.of(given);
        if (all.contains("--help") || all.contains("-h")) {
            System.out.print(USAGE);
            return;
        }
        try {
            CommandLine line =
                    new CommandLine(all, List.of("--members N", "--transport NAME", "--folder DIR", "--wait SECONDS"));
            System.exit(new Sandbox(line).run());
        } catch (IllegalArgumentException e) {
            System.err.println("consort sandbox: " + e.getMessage() + "; see 'consort sandbox --help'");
            System.exit(WRONG);
        } catch (IOException e) {
            System.err.println("consort sandbox: " + e.getMessage());
            System.exit(FAILED);
        }
    }

    private int run() throws IOException, InterruptedException {
        List<String> verbs = line.others();
        String verb = verbs.isEmpty() ? "start" : verbs.get(0);
        if (verbs.size() > 1) {
            throw new IllegalArgumentException("unexpected argument '" + verbs.get(1) + "'");
        }
        return switch (verb) {
            case "start" -> start();
            case "status" -> report.status(members());
            case "stop" -> stop();
            default ->
                throw new IllegalArgumentException("unknown subcommand '" + verb + "'; closest match: "
                        + NameSuggestions.to(verb, List.of("start", "status", "stop"))
                                .get(0));
        };
    }

    /** The existing members, sorted by name. */
    private List<SandboxMember> members() throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> homes = Files.list(folder)) {
            return homes.filter(home -> Files.isDirectory(home.resolve("etc")))
                    .sorted()
                    .map(home -> new SandboxMember(home.getFileName().toString(), home.toAbsolutePath()))
                    .toList();
        }
    }

    private int start() throws IOException, InterruptedException {
        String transport = line.value("--transport").orElse("tcp");
        if (!List.of("tcp", "aeron").contains(transport)) {
            throw new IllegalArgumentException("--transport must be tcp or aeron, not '" + transport + "'");
        }
        int there = members().size();
        int members = line.number("--members", 1, MOST_MEMBERS).orElse(there == 0 ? USUAL_MEMBERS : there);
        Path base = Path.of(System.getProperty("consort.base", "")).toAbsolutePath();
        List<SandboxMember> sandboxMembers = IntStream.range(0, Math.max(members, there))
                .mapToObj(number -> String.valueOf((char) ('a' + number)))
                .map(name -> new SandboxMember(name, folder.toAbsolutePath().resolve(name)))
                .toList();
        Optional<SandboxSecret> secret = SandboxSecret.of(sandboxMembers.get(0));
        for (SandboxMember member : sandboxMembers) {
            member.make(base, transport, secret);
        }
        MemberLauncher launcher = new MemberLauncher(base, sandboxMembers);
        if (!launcher.isNeeded()) {
            System.out.println("the sandbox is already running:");
            return report.status(sandboxMembers);
        }
        long began = System.nanoTime();
        System.out.println("starting " + launcher.names() + " in " + folder + " ...");
        launcher.run(line.number("--wait", 1, 3600).orElse(USUAL_WAIT_SECONDS));
        System.out.printf(
                "a group of %d formed in %.1f s%n%n", sandboxMembers.size(), (System.nanoTime() - began) / 1e9);
        report.welcome(sandboxMembers);
        if (there == 0 && Terminal.find().isPresent()) {
            Browser.at(System.getenv(), System.getProperty("os.name", ""))
                    .ifPresent(browser -> browser.open(sandboxMembers.get(0)));
        }
        return OK;
    }

    private int stop() throws IOException, InterruptedException {
        List<ProcessHandle> running = new java.util.ArrayList<>();
        for (SandboxMember member : members()) {
            member.process().ifPresent(running::add);
        }
        running.forEach(ProcessHandle::destroy);
        CompletableFuture<?> gone = CompletableFuture.allOf(
                running.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new));
        try {
            gone.get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            running.stream().filter(ProcessHandle::isAlive).forEach(each -> {
                System.out.println("killing pid " + each.pid() + ": it did not stop within " + STOP_SECONDS + " s");
                each.destroyForcibly();
            });
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot wait for a process to exit: " + e.getCause(), e);
        }
        System.out.println(
                running.isEmpty()
                        ? "no sandbox is running in " + folder
                        : "stopped; homes and logs are in " + folder + ", which you may delete");
        return OK;
    }
}
