package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Starts the members of the sandbox that do not run, and waits until all see each other. */
final class MemberLauncher {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int LAST_LINES = 8;

    private final Path base;
    private final List<SandboxMember> members;
    private final List<SandboxMember> missing = new ArrayList<>();
    private final Map<SandboxMember, Process> started = new LinkedHashMap<>();
    private volatile boolean settled;

    MemberLauncher(Path base, List<SandboxMember> members) throws IOException {
        this.base = base;
        this.members = members;
        for (SandboxMember member : members) {
            if (member.process().isEmpty()) {
                missing.add(member);
            }
        }
    }

    boolean isNeeded() {
        return !missing.isEmpty();
    }

    String names() {
        return String.join(", ", missing.stream().map(SandboxMember::name).toList());
    }

    /**
     * Starts the members, and returns when the group has formed. Until then, Ctrl-C stops those that were started.
     *
     * @throws IOException if a container ended, or if the group has not formed in time; the message says how to find
     *     out why
     */
    void run(int seconds) throws IOException {
        configure();
        Runtime.getRuntime().addShutdownHook(new Thread(this::takeBack, "consort-sandbox-stop"));
        try {
            for (SandboxMember member : missing) {
                started.put(member, member.start(base));
            }
            await(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds), seconds);
        } finally {
            settled = true;
        }
    }

    private void configure() throws IOException {
        try (Ports ports = new Ports()) {
            for (SandboxMember member : missing) {
                member.choosePorts(ports, members.indexOf(member));
            }
        }
        List<String> addresses = new ArrayList<>();
        for (SandboxMember member : members) {
            addresses.add(member.address());
        }
        for (SandboxMember member : missing) {
            member.meet(addresses);
        }
    }

    private void await(long deadlineNanos, int seconds) throws IOException {
        for (SandboxMember member : members) {
            while (member.members() != members.size()) {
                for (Map.Entry<SandboxMember, Process> each : started.entrySet()) {
                    if (!each.getValue().isAlive()) {
                        takeBack();
                        throw new IOException(each.getKey().name()
                                + " exited during startup, so the other members were stopped. Its last output:"
                                + System.lineSeparator() + lastOutput(each.getKey()));
                    }
                }
                if (System.nanoTime() > deadlineNanos) {
                    throw new IOException(member.name() + " does not see all other members after " + seconds
                            + " s. They are still running; to find the cause, run:" + System.lineSeparator() + "  "
                            + System.getProperty("consort.command", "consort") + " doctor --home " + member.home());
                }
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
    }

    private static String lastOutput(SandboxMember member) throws IOException {
        List<String> lines = Files.readAllLines(member.home().resolve("log/console.log"));
        return String.join(System.lineSeparator(), lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }

    private void takeBack() {
        if (!settled) {
            started.values().forEach(Process::destroy);
        }
    }
}
