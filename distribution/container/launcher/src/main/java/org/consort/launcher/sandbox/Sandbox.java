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

/** Implements {@code consort sandbox} and {@code consort etcd}: starts, shows and stops a group on this machine. */
public final class Sandbox {

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG = 2;

    private static final int USUAL_MEMBERS = 3;
    static final int MOST_MEMBERS = 9;
    private static final int STOP_SECONDS = 20;
    private static final int USUAL_WAIT_SECONDS = 60;

    private static final String USAGE = """
            usage: consort sandbox [start] [--members N] [--transport tcp|aeron] [--folder DIR] [--wait SECONDS]
                   consort sandbox status|stop [--folder DIR]

            Starts a group of containers on this machine for experiments, and leaves them running. Each has its own home in
            ./sandbox, with its configuration and logs. Run the command again to restart members that have stopped.
            """;

    private static final String ETCD_USAGE = """
            usage: consort etcd [start] [--ports 2379,22379,32379] [--transport tcp|aeron] [--folder DIR] [--wait SECONDS]
                   consort etcd status|stop [--folder DIR]
            Starts nodes on this machine that serve etcd clients, one for each port, and leaves them running. Each has its own
            home in ./etcd, with its keys on disk. Run the command again to restart nodes that have stopped. See docs/reference/etcd.md.
            """;

    private final boolean servesEtcd;
    private final Path folder;
    private final SandboxReport report;
    private final CommandLine line;

    private Sandbox(String name, CommandLine line) {
        this.servesEtcd = name.equals("etcd");
        this.line = line;
        this.folder = Path.of(line.value("--folder").orElse(name));
        this.report = new SandboxReport(System.getProperty("consort.command", "consort"), name, folder);
    }

    /** The first argument is the name of the command. Exits with 0 on success, 1 on failure, and 2 for an invalid command line. */
    public static void main(String[] given) throws Exception {
        String name = given[0];
        List<String> all = List.of(given).subList(1, given.length);
        boolean servesEtcd = name.equals("etcd");
        if (all.contains("--help") || all.contains("-h")) {
            System.out.print(servesEtcd ? ETCD_USAGE : USAGE);
            return;
        }
        try {
            CommandLine line = new CommandLine(
                    all,
                    List.of(
                            servesEtcd ? "--ports LIST" : "--members N",
                            "--transport NAME",
                            "--folder DIR",
                            "--wait SECONDS"));
            System.exit(new Sandbox(name, line).run());
        } catch (IllegalArgumentException e) {
            System.err.println("consort " + name + ": " + e.getMessage() + "; see 'consort " + name + " --help'");
            System.exit(WRONG);
        } catch (IOException e) {
            System.err.println("consort " + name + ": " + e.getMessage());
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
        Optional<EtcdPorts> etcd =
                servesEtcd ? Optional.of(EtcdPorts.of(line.value("--ports"), members())) : Optional.empty();
        boolean isNew = members().isEmpty();
        int seconds = line.number("--wait", 1, 3600).orElse(USUAL_WAIT_SECONDS);
        Path base = Path.of(System.getProperty("consort.base", "")).toAbsolutePath();
        List<SandboxMember> sandboxMembers = makeMembers(base, etcd);
        MemberLauncher launcher = new MemberLauncher(base, sandboxMembers);
        if (!launcher.isNeeded()) {
            if (etcd.isPresent()) {
                etcd.get().await(seconds);
            }
            System.out.println("the sandbox is already running:");
            return report.status(sandboxMembers);
        }
        long began = System.nanoTime();
        System.out.println("starting " + launcher.names() + " in " + folder + " ...");
        launcher.run(seconds);
        if (etcd.isPresent()) {
            etcd.get().await(seconds);
        }
        System.out.printf(
                "a group of %d formed in %.1f s%n%n", sandboxMembers.size(), (System.nanoTime() - began) / 1e9);
        report.welcome(sandboxMembers, etcd);
        if (isNew && !servesEtcd && Terminal.find().isPresent()) {
            Browser.at(System.getenv(), System.getProperty("os.name", ""))
                    .ifPresent(browser -> browser.open(sandboxMembers.get(0)));
        }
        return OK;
    }

    /** Creates the homes that do not exist yet. */
    private List<SandboxMember> makeMembers(Path base, Optional<EtcdPorts> etcd) throws IOException {
        String transport = line.value("--transport").orElse("tcp");
        if (!List.of("tcp", "aeron").contains(transport)) {
            throw new IllegalArgumentException("--transport must be tcp or aeron, not '" + transport + "'");
        }
        int there = members().size();
        int members = etcd.map(each -> each.ports().size())
                .or(() -> line.number("--members", 1, MOST_MEMBERS))
                .orElse(there == 0 ? USUAL_MEMBERS : there);
        List<SandboxMember> all = IntStream.range(0, Math.max(members, there))
                .mapToObj(number -> String.valueOf((char) ('a' + number)))
                .map(name -> new SandboxMember(name, folder.toAbsolutePath().resolve(name)))
                .toList();
        if (etcd.isPresent()) {
            etcd.get().checkFree(all);
        }
        Optional<SandboxSecret> secret = SandboxSecret.of(all.get(0));
        for (SandboxMember member : all) {
            boolean isNew = !member.etc().isThere();
            member.make(base, transport, secret);
            if (isNew && etcd.isPresent()) {
                etcd.get().configure(member, all);
            }
        }
        return all;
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
                        : "stopped; homes and logs are in " + folder
                                + (servesEtcd ? ", and so are the keys" : ", which you may delete"));
        return OK;
    }
}
