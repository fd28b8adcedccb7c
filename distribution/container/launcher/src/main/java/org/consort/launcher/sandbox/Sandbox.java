package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.HandOver;
import org.consort.launcher.client.HomeFolders;
import org.consort.launcher.client.SavedStates;
import org.consort.launcher.client.TrustedPaths;

/** Implements {@code consort sandbox}: starts, shows and stops a group on this machine. */
public final class Sandbox {

    private static final int OK = 0;

    private static final int DEFAULT_MEMBERS = 3;
    /** The maximum number of members in a sandbox. */
    public static final int MOST_MEMBERS = 9;

    private static final int STOP_SECONDS = 20;
    private static final int DEFAULT_WAIT_SECONDS = 60;

    private final Path base;
    private final Optional<FrontEnd.Factory> frontEnds;
    private final Path folder;
    private final SandboxReport report;
    private final CommandLine line;

    /** Creates the command. {@code name} is the name of the command, which is also the default folder. */
    public Sandbox(Path base, String name, CommandLine line, Optional<FrontEnd.Factory> frontEnds) {
        this.base = base;
        this.frontEnds = frontEnds;
        this.line = line;
        this.folder = Path.of(line.value("--folder").orElse(name));
        this.report = new SandboxReport(System.getProperty("consort.command", "consort"), name, folder);
    }

    /** Runs the command, and returns its exit code. */
    public int run() throws IOException {
        List<String> verbs = line.operands(1);
        String verb = verbs.isEmpty() ? "start" : verbs.get(0);
        if (verb.equals("start") || Files.exists(folder)) {
            new TrustedPaths(base).checkHomes(folder.toAbsolutePath());
        }
        return switch (verb) {
            case "start" -> start();
            case "status" -> report.status(members());
            case "stop" -> stop();
            default -> throw CommandLine.unknown("subcommand", verb, List.of("start", "status", "stop"));
        };
    }

    /** The existing members, sorted by name. */
    private List<SandboxMember> members() throws IOException {
        return HomeFolders.list(folder).stream()
                .filter(home -> Files.isDirectory(home.resolve("etc")))
                .sorted()
                .map(home -> new SandboxMember(home.getFileName().toString(), home.toAbsolutePath()))
                .toList();
    }

    private int start() throws IOException {
        Optional<FrontEnd> frontEnd =
                frontEnds.isPresent() ? Optional.of(frontEnds.get().create(members())) : Optional.empty();
        boolean isNew = members().isEmpty();
        Duration wait = line.startupWait(DEFAULT_WAIT_SECONDS);
        List<SandboxMember> sandboxMembers = createMembers(frontEnd);
        MemberLauncher launcher = new MemberLauncher(base, sandboxMembers);
        if (!launcher.isNeeded()) {
            if (frontEnd.isPresent()) {
                frontEnd.get().await(wait);
            }
            System.out.println("the sandbox is already running:");
            return report.status(sandboxMembers);
        }
        long began = System.nanoTime();
        System.out.println("starting " + launcher.names() + " in " + folder + " ...");
        launcher.run(wait);
        if (frontEnd.isPresent()) {
            frontEnd.get().await(wait);
        }
        System.out.printf(
                "a group of %d formed in %.1f s%n%n", sandboxMembers.size(), (System.nanoTime() - began) / 1e9);
        report.welcome(sandboxMembers, frontEnd);
        if (isNew && frontEnd.isEmpty() && System.console() != null) {
            Browser.at(System.getenv(), System.getProperty("os.name", ""))
                    .ifPresent(browser -> browser.open(sandboxMembers.get(0)));
        }
        return OK;
    }

    /** Creates the home directories of the sandbox members that do not exist yet. */
    private List<SandboxMember> createMembers(Optional<FrontEnd> frontEnd) throws IOException {
        String transport = line.value("--transport").orElse("tcp");
        if (!SandboxMember.TRANSPORTS.contains(transport)) {
            throw new IllegalArgumentException("--transport must be tcp or aeron, not '" + transport + "'");
        }
        int there = members().size();
        int members = frontEnd.map(each -> each.ports().size())
                .or(() -> line.number("--members", 1, MOST_MEMBERS))
                .orElse(there == 0 ? DEFAULT_MEMBERS : there);
        List<SandboxMember> all = IntStream.range(0, Math.max(members, there))
                .mapToObj(number -> String.valueOf((char) ('a' + number)))
                .map(name -> new SandboxMember(name, folder.toAbsolutePath().resolve(name)))
                .toList();
        if (frontEnd.isPresent()) {
            frontEnd.get().checkFree(all);
        }
        Optional<SandboxSecret> secret = SandboxSecret.of(all.get(0));
        for (SandboxMember member : all) {
            boolean isNew = !member.etc().exists();
            member.create(base, transport, secret);
            if (isNew && frontEnd.isPresent()) {
                frontEnd.get().configure(member, all);
            } else if (isNew) {
                member.addSpareTransport();
            }
        }
        return all;
    }

    private int stop() throws IOException {
        List<ProcessHandle> running = new ArrayList<>();
        List<SavedStates> states = new ArrayList<>();
        for (SandboxMember member : members()) {
            if (!line.has("--force")) {
                HandOver.refuseIfWorkIsLost(member.home());
                new SavedStates(member.home()).refuseIfUnableToSave();
            }
            member.process().ifPresent(process -> {
                running.add(process);
                states.add(new SavedStates(member.home()));
            });
        }
        running.forEach(ProcessHandle::destroy);
        List<Path> homes = members().stream().map(SandboxMember::home).toList();
        boolean haveEnded = HandOver.awaitEnd(
                homes,
                () -> running.stream().noneMatch(ProcessHandle::isAlive)
                        || states.stream().anyMatch(SavedStates::hasFailed),
                Duration.ofSeconds(STOP_SECONDS));
        for (SavedStates each : states) {
            each.check();
        }
        if (!haveEnded) {
            running.stream().filter(ProcessHandle::isAlive).forEach(each -> {
                System.out.println("killing pid " + each.pid() + ": it did not stop within " + STOP_SECONDS + " s");
                each.destroyForcibly();
            });
        }
        System.out.println(
                running.isEmpty()
                        ? "no sandbox is running in " + folder
                        : "stopped; homes, logs and data are in " + folder);
        return OK;
    }
}
