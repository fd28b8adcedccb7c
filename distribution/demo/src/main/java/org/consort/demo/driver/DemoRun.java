package org.consort.demo.driver;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consort.demo.DriverConnection;

/** Manages the demo's members with one loop that reads their messages, sends them lines and displays their state. */
final class DemoRun implements AutoCloseable {

    private static final long STEP_MILLIS = 5;
    private static final double STAY_SECONDS = 10;
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * A line whose outcome is unknown, because the member that submitted it may have died.
     *
     * @param line the number of the line
     * @param identity the identity of the member that submitted the line
     * @param view the number of the last view, as far as the driver knows, that contains this identity
     */
    private record Unsure(int line, String identity, long view) {}

    private final Workspace workspace;
    private final LineFeeder feeder;
    private final Screen screen;
    private final ServerSocketChannel server;
    private final BlockingQueue<DriverMessage> messages = new LinkedBlockingQueue<>();
    private final Map<String, DriverConnection> connections = new java.util.concurrent.ConcurrentHashMap<>();
    private final Map<String, ObservedMember> members = new LinkedHashMap<>();
    private final List<Unsure> inDoubt = new ArrayList<>();
    private int missing;
    private volatile boolean interrupted;
    private long askedNanos;

    DemoRun(Workspace workspace, LineFeeder feeder, Screen screen) throws IOException {
        this.workspace = workspace;
        this.feeder = feeder;
        this.screen = screen;
        this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        Files.deleteIfExists(workspace.socket());
        bind();
        Thread thread = new Thread(this::accept, "demo-callers");
        thread.setDaemon(true);
        thread.start();
    }

    private void bind() throws IOException {
        try {
            server.bind(UnixDomainSocketAddress.of(workspace.socket()));
        } catch (IOException e) {
            throw new IOException(
                    "cannot create the socket " + workspace.socket() + ": " + e.getMessage()
                            + " (the path must be at most about 100 bytes long, on a file system that supports sockets)",
                    e);
        }
    }

    Collection<ObservedMember> members() {
        return members.values();
    }

    LineFeeder feeder() {
        return feeder;
    }

    Screen screen() {
        return screen;
    }

    /** Starts the next container. */
    ObservedMember startMember(Options options, String name) throws IOException {
        DemoContainer container = DemoContainer.start(options.base(), name, workspace.home(members.size(), name));
        ObservedMember member = new ObservedMember(container);
        members.put(name, member);
        return member;
    }

    /**
     * Runs the loop until a condition holds.
     *
     * @throws DemoFailure if it does not hold in time, or if a container ends unexpectedly
     */
    void await(String what, double seconds, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + (long) (seconds * 1e9);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new DemoFailure(what + ": timed out after " + seconds + " s; " + states());
            }
            step();
        }
    }

    /** Makes the loop end. May be called on any thread. */
    void interrupt() {
        interrupted = true;
    }

    boolean isInterrupted() {
        return interrupted;
    }

    Path folder() {
        return workspace.folder();
    }

    /** Instructs the members to keep running when the driver ends, and waits for their confirmation. */
    void detach() throws InterruptedException {
        List<ObservedMember> left = members.values().stream()
                .filter(member -> member.fault() == ObservedMember.Fault.NONE)
                .toList();
        left.forEach(member -> member.answers().clear());
        left.forEach(member -> member.send("stay"));
        await(
                "the members' confirmation that they keep running",
                STAY_SECONDS,
                () -> left.stream().allMatch(member -> member.answers().contains("staying")));
    }

    /** Runs the driver's main loop for the given number of seconds. */
    void runFor(double seconds) throws InterruptedException {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        while (System.nanoTime() < end) {
            step();
        }
    }

    /**
     * Marks the unanswered lines of a dead member as in doubt. Their outcome is later looked up at the members that
     * continue without it.
     */
    void markInDoubt(ObservedMember dead) {
        dead.forgetOutstanding();
        feeder.pendingAt(dead.name())
                .forEach(line -> inDoubt.add(
                        new Unsure(line, dead.view().self(), dead.view().number())));
    }

    int inDoubt() {
        return inDoubt.size();
    }

    /** How many lines with an unknown outcome were not in the log. */
    int missing() {
        return missing;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (DriverConnection connection : connections.values()) {
            connection.close();
        }
    }

    private void step() throws InterruptedException {
        if (interrupted) {
            throw new DemoFailure("interrupted");
        }
        DriverMessage message = messages.poll(STEP_MILLIS, TimeUnit.MILLISECONDS);
        while (message != null) {
            hear(message);
            message = messages.poll();
        }
        long now = System.nanoTime();
        feeder.feed(members.values(), now);
        if (now - askedNanos > ASK_NANOS) {
            askedNanos = now;
            members.values().stream()
                    .filter(member -> member.fault() == ObservedMember.Fault.NONE)
                    .forEach(member -> member.send("progress"));
            queryLog();
        }
        checkProcesses();
        screen.show(members.values(), feeder, now);
    }

    private void hear(DriverMessage message) {
        ObservedMember member = members.get(message.from());
        if (member == null) {
            return;
        }
        String[] parts = message.text().split(" ");
        switch (parts[0]) {
            case "" -> {
                /* It has closed the connection: the state of the process says more. */
            }
            case "hello" -> {
                DriverConnection connection = connections.get(message.from());
                if (connection != null) {
                    member.connect(connection);
                }
            }
            case "done", "rejected", "unknown" -> recordOutcome(member, parts);
            case "have" -> resolve(parts);
            case "error" -> screen.printEvent(member.name() + ": " + message.text());
            default -> member.hear(parts, message.text());
        }
    }

    private void recordOutcome(ObservedMember member, String[] parts) {
        if (member.fault() == ObservedMember.Fault.KILLED) {
            // The killed member's lines are already in doubt and will be looked up in the log, so record only a
            // success.
            if (parts[0].equals("done")) {
                feeder.done(Integer.parseInt(parts[2]), Long.parseLong(parts[3]));
            }
            return;
        }
        member.outstanding(-1);
        int line = Integer.parseInt(parts[2]);
        switch (parts[0]) {
            case "done" -> feeder.done(line, Long.parseLong(parts[3]));
            case "rejected" -> feeder.retry(line);
            default -> inDoubt.add(new Unsure(line, parts[3], member.view().number()));
        }
    }

    /**
     * Asks a member whether the lines in doubt are in the log. A member can answer once it has installed a later view
     * without the lost member, because it has then delivered everything that the lost member got into the log.
     */
    private void queryLog() {
        for (ObservedMember member : members.values()) {
            String question = member.isUp()
                    ? inDoubt.stream()
                            .filter(each -> member.view().number() > each.view
                                    && !member.view().has(each.identity))
                            .limit(500)
                            .map(each -> " " + each.line)
                            .distinct()
                            .reduce("", String::concat)
                    : "";
            if (!question.isEmpty()) {
                member.send("ask" + question);
                return;
            }
        }
    }

    private void resolve(String[] answers) {
        for (int at = 1; at < answers.length; at++) {
            String[] pair = answers[at].split("=");
            int line = Integer.parseInt(pair[0]);
            if (inDoubt.removeIf(each -> each.line == line)) {
                if (pair[1].equals("yes")) {
                    feeder.done(line, 0);
                } else {
                    missing++;
                    feeder.retry(line);
                }
            }
        }
    }

    private void checkProcesses() {
        for (ObservedMember member : members.values()) {
            if (member.fault() != ObservedMember.Fault.KILLED
                    && !member.container().isAlive()
                    && !interrupted) {
                throw new DemoFailure(member.name() + ": the process exited unexpectedly; see "
                        + member.container().home().resolve("log") + ", which ends with: "
                        + member.container().lastOutput());
            }
        }
    }

    private String states() {
        List<String> all = new ArrayList<>();
        for (ObservedMember member : members.values()) {
            all.add(member.name() + " " + member.state() + ", view "
                    + member.view().number() + " of " + member.view().members().size()
                    + (member.why().isEmpty() ? "" : " (" + member.why() + ")"));
        }
        return String.join("; ", all);
    }

    private void accept() {
        try {
            while (server.isOpen()) {
                identify(server.accept());
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }

    /** Starts to read from a new connection. The first message on it identifies the member. */
    private void identify(SocketChannel channel) {
        DriverConnection connection = new DriverConnection(channel);
        StringBuilder name = new StringBuilder();
        connection.open(
                text -> {
                    if (name.isEmpty()) {
                        name.append(text.substring(text.indexOf(' ') + 1));
                        connections.put(name.toString(), connection);
                    }
                    messages.add(new DriverMessage(name.toString(), text));
                },
                () -> messages.add(new DriverMessage(name.toString(), "")));
    }
}
