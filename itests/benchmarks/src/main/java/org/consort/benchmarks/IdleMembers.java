package org.consort.benchmarks;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.spi.Settings;

/** Starts the two processes that run {@link IdleMember} for a product. */
public final class IdleMembers {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(180);

    private final String peer;
    private final Options options;
    private final RunFolders folders;
    private final int groups;
    private final int port;

    /** Chooses free ports. The options may have the keys {@code groups} and {@code jvm}. */
    public IdleMembers(String peer, Options options, RunFolders folders) {
        this.peer = peer;
        this.options = options;
        this.folders = folders;
        this.groups = Math.toIntExact(options.number("groups", 1));
        this.port = RunFolders.freePorts(2 + 4 * groups / MemberLocation.PORTS);
    }

    /** Adds a member to the cluster, and waits until it has joined its groups. */
    public NodeProcess startNext(ProcessCluster nodes) throws IOException, InterruptedException {
        int index = nodes.size();
        List<String> flags = new ArrayList<>(Settings.items(options.text("jvm", "")));
        flags.addAll(
                List.of("-Djava.net.preferIPv4Stack=true", "-Djava.io.tmpdir=" + folders.data(), "-cp", classPath()));
        NodeProcess member =
                nodes.start(Program.jdk("java", flags, IdleMember.class.getName(), peer, index, port, groups)
                        .errorsTo(folders.newLog(peer, index)));
        member.await("JOINED", STARTUP_TIMEOUT);
        return member;
    }

    /**
     * Returns a class path with only the libraries that an application would need, because each open JAR takes memory.
     */
    private String classPath() {
        String needed = switch (peer) {
            case "jgroups" -> "jgroups-\\d.*";
            case "hazelcast" -> "(hazelcast|slf4j)-.*";
            default -> "(consort-(?!ratis|aeron)|netty-|slf4j-).*";
        };
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry ->
                        !entry.endsWith(".jar") || new File(entry).getName().matches(needed))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
