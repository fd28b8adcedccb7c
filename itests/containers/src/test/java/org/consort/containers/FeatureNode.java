package org.consort.containers;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;

/**
 * A container in its own process, to which features are deployed. Commands are sent directly to the Unix socket of its
 * shell. This also works across network namespaces, and avoids starting a client JVM.
 */
final class FeatureNode {

    /** The exit code of a command that the container did not answer, because it is not running. */
    static final int NO_ANSWER = -1;

    private static final String JVM_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx192m";
    private static final int END_FRAME = 3;
    private static final long ANSWER_SECONDS = 180;

    final TestHome home;

    final int host;
    private final ProcessCluster cluster;
    private NodeProcess node;

    /** The faults that a test can inject into the plug-in of a {@link TestFeature}. */
    enum Behaviour {
        /** The plug-in's activator blocks until it is interrupted. */
        BLOCK,
        /** The plug-in's activator blocks, even if it is interrupted. */
        IGNORE_INTERRUPTS,
        THROW,
        BE_UNHEALTHY
    }

    /** A shell command that may still be running. */
    record Command(StringBuffer output, CompletableFuture<Integer> code) {

        Result result() throws InterruptedException {
            try {
                return new Result(code.get(ANSWER_SECONDS, TimeUnit.SECONDS), output.toString());
            } catch (ExecutionException | TimeoutException e) {
                throw new AssertionError("a command has not ended; it printed: " + output, e);
            }
        }
    }

    FeatureNode(TestHome home, ProcessCluster cluster, int host) {
        this.home = home;
        this.cluster = cluster;
        this.host = host;
    }

    String name() {
        return home.name();
    }

    // ---- the process

    void start() throws IOException {
        // The output is kept outside the home, whose disk may be full.
        Program run = ConsortScript.program("run", "--home", home.folder())
                .env("CONSORT_OPTS", JVM_OPTIONS)
                .limitOpenFiles(1024)
                .outputTo(home.folder().resolveSibling(name() + ".out"));
        node = cluster.start(host, run, line -> {});
    }

    boolean isRunning() {
        return node != null && node.process().isAlive();
    }

    void stop() {
        node.stop();
    }

    void kill() {
        cluster.kill(node);
    }

    /** Sends a signal such as {@code STOP} or {@code CONT}. */
    void signal(String signal) throws IOException, InterruptedException {
        NodeProcess.signal(signal, node.process().toHandle());
    }

    // ---- the shell

    Result shell(String command) throws InterruptedException {
        return begin(command).result();
    }

    Command begin(String line) {
        Command command = new Command(new StringBuffer(), new CompletableFuture<>());
        Thread client = new Thread(() -> command.code().complete(send(line, command.output())), "shell of " + name());
        client.setDaemon(true);
        client.start();
        return command;
    }

    /**
     * Sends a command to the shell's socket and returns its exit code. The launcher's {@code Client} class describes
     * the protocol.
     */
    private int send(String line, StringBuffer output) {
        Path socket = home.folder().resolve("run/shell.sock");
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel));
            out.writeUTF("run");
            out.writeUTF(line);
            out.writeUTF(home.folder().toString());
            DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
            while (in.readUnsignedByte() != END_FRAME) {
                output.append(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
            }
            in.skipNBytes(Integer.BYTES);
            return in.readInt();
        } catch (IOException e) {
            output.append("no answer: ").append(e);
            return NO_ANSWER;
        }
    }

    /** Starts to install or update a feature, without waiting for the result. */
    Command deploy(String verb, TestFeature feature, String options) throws IOException {
        return begin("feature %s '%s' --where '%s' %s".formatted(verb, feature.write(), feature.where(), options));
    }

    boolean isReady() throws InterruptedException {
        return shell("status").code() == 0;
    }

    /**
     * Returns one line for each bundle in the framework, each configuration in Config Admin, and each file that the
     * node stores for features.
     */
    Set<String> inventory() throws InterruptedException {
        Set<String> lines =
                new TreeSet<>(shell("test:inventory").expect(0).output().lines().toList());
        Stream.ofNullable(home.folder()
                        .resolve("data/features/" + TestHome.GROUP)
                        .toFile()
                        .list())
                .flatMap(Stream::of)
                .filter(file -> !file.equals("index"))
                .forEach(file -> lines.add("file " + file));
        return lines;
    }

    /**
     * Returns the values that {@link org.consort.containers.load.FrameworkProbe#position} reports, such as the members
     * and the current deployment. The map is empty unless the node is an active member.
     */
    Map<String, String> position() throws IOException, InterruptedException {
        Result answer = shell("test:position");
        Properties lines = new Properties();
        lines.load(new StringReader(answer.code() == 0 ? answer.output() : ""));
        Map<String, String> position = new TreeMap<>();
        lines.forEach((key, value) -> position.put((String) key, (String) value));
        return position;
    }

    // ---- plug-ins

    /** Injects a fault into this version of the feature on this node, until the returned file is deleted. */
    Path order(TestFeature feature, Behaviour behaviour) throws IOException {
        return Files.createFile(home.folder().resolveSibling(feature.plugin(home) + "." + behaviour));
    }

    @Override
    public String toString() {
        return name();
    }
}
