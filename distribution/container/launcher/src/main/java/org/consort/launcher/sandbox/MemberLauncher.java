package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consort.launcher.client.ContainerProcess;

/** Starts the members of the sandbox that are not running, and waits until all members are in one view. */
final class MemberLauncher {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Path base;
    private final List<SandboxMember> members;
    private final List<SandboxMember> missing = new ArrayList<>();
    private final Map<SandboxMember, Long> started = new LinkedHashMap<>();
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
     * Starts the members, and returns when the group has formed. Until then, Ctrl-C stops the members that this call
     * has started.
     *
     * @throws IOException if a container ended, or if the group has not formed in time; the message explains how to
     *     find out why
     */
    void run(Duration wait) throws IOException {
        configure();
        Runtime.getRuntime().addShutdownHook(new Thread(this::abort, "consort-sandbox-stop"));
        try {
            for (SandboxMember member : missing) {
                started.put(member, member.start(base));
            }
            await(System.nanoTime() + wait.toNanos(), wait.toSeconds());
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
        List<String> seeds = new ArrayList<>();
        for (SandboxMember member : members) {
            seeds.add(member.seed());
        }
        for (SandboxMember member : missing) {
            member.setSeeds(seeds);
        }
    }

    private void await(long deadlineNanos, long seconds) throws IOException {
        for (SandboxMember member : members) {
            while (member.members() != members.size()) {
                for (Map.Entry<SandboxMember, Long> each : started.entrySet()) {
                    if (!ContainerProcess.isAlive(each.getValue())) {
                        abort();
                        throw new IOException(each.getKey().name()
                                + " exited during startup, so the other members were stopped; "
                                + ContainerProcess.lastOutput(each.getKey().home()));
                    }
                }
                if (System.nanoTime() > deadlineNanos) {
                    throw new IOException(member.name() + " does not see all other members after " + seconds
                            + " s. They are still running; to find the cause, run:" + System.lineSeparator() + "  "
                            + System.getProperty("consort.command", "consort") + " doctor --home " + member.home());
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private void abort() {
        if (!settled) {
            started.values().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
        }
    }
}
