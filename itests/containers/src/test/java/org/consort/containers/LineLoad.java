package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.demo.DriverConnection;
import org.consort.internal.Daemons;
import org.consort.processes.Await;

/**
 * Generates load from all members at once, using the demo's bundle. Each member submits lines as fast as they are
 * acknowledged, until it is told to stop. Each line has a unique number, so that duplicates and losses can be detected.
 */
final class LineLoad implements AutoCloseable {

    private static final int OUTSTANDING = 32;

    private final Path socket;
    private final ServerSocketChannel server;
    private final ConcurrentMap<String, DriverConnection> members = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, String> reports = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, String> lost = new ConcurrentHashMap<>();
    private final AtomicInteger given = new AtomicInteger();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();

    /** The lines that have no outcome yet, each with the connection to the member that is submitting it. */
    private final ConcurrentMap<Integer, DriverConnection> open = new ConcurrentHashMap<>();

    private volatile boolean stopping;

    LineLoad(Path under) throws IOException {
        socket = under.resolve("feed");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Daemons.start(this::accept, "feed");
    }

    /** Deploys and configures the bundle that submits lines in a container. */
    void into(TestHome home) throws IOException {
        Path deploy = Files.createDirectories(home.folder().resolve("deploy"));
        Files.copy(
                ConsortScript.distribution().resolve("demo/consort-demo.jar"),
                deploy.resolve("consort-demo.jar"),
                StandardCopyOption.REPLACE_EXISTING);
        home.configure("org.consort.demo", "member = " + home.name(), "socket = " + socket);
    }

    /** Starts the load once this many members have connected. */
    void begin(int count) throws Exception {
        Await.until(count + " members call", () -> members.size() == count, members::toString);
        for (int i = 0; i < OUTSTANDING; i++) {
            members.values().forEach(this::give);
        }
    }

    int done() {
        return done.get();
    }

    /** Waits until this many more lines have been acknowledged. */
    void awaitMore(int lines) throws Exception {
        int goal = done.get() + lines;
        Await.until(lines + " more lines", () -> done.get() >= goal, this::toString);
    }

    /**
     * Makes a survivor submit the unconfirmed lines of a killed member that are not in the log. Call this once the
     * survivors have a view without the killed member. Confirmed lines are never resubmitted, so their loss is still
     * detected.
     */
    void takeOverLinesOfKilled(int survivors) throws Exception {
        Await.until("the end of a connection", () -> members.size() == survivors, this::toString);
        DriverConnection survivor = members.values().iterator().next();
        open.forEach((line, connection) -> {
            if (!members.containsValue(connection)) {
                survivor.send("ask " + line);
            }
        });
    }

    /**
     * Stops the load and waits until all lines have been acknowledged. Then checks that all members have the same
     * lines, each exactly once.
     */
    void endsExactlyOnce() throws Exception {
        stopping = true;
        Await.until("all lines are decided", () -> done.get() == given.get(), this::toString);
        assertEquals(Map.of(), lost, "lines with an unknown outcome");
        Await.until("equal reports", this::reportsAreComplete, this::toString);
    }

    private boolean reportsAreComplete() {
        members.values().forEach(connection -> connection.send("report"));
        List<String> distinct = reports.values().stream().distinct().toList();
        if (reports.size() != members.size() || distinct.size() != 1) {
            return false;
        }
        String[] words = distinct.get(0).split(" ");
        return Integer.parseInt(words[3]) == given.get() && Integer.parseInt(words[4]) == 0;
    }

    private void give(DriverConnection connection) {
        send(connection, given.getAndIncrement());
    }

    private void send(DriverConnection connection, int line) {
        open.put(line, connection);
        connection.send("line x " + line + " the text of line " + line);
    }

    private void accept() {
        try {
            while (server.isOpen()) {
                receive(server.accept());
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void receive(SocketChannel channel) {
        DriverConnection connection = new DriverConnection(channel);
        String member = "member" + connections.getAndIncrement();
        connection.open(text -> receive(connection, member, text.split(" ")), () -> members.remove(member));
    }

    private void receive(DriverConnection connection, String member, String[] words) {
        switch (words[0]) {
            case "hello" -> members.put(member, connection);
            case "have" -> {
                int line = Integer.parseInt(words[1].replaceFirst("=.*", ""));
                if (words[1].endsWith("=yes")) {
                    open.remove(line);
                    done.incrementAndGet();
                } else {
                    send(connection, line);
                }
            }
            case "done" -> {
                open.remove(Integer.parseInt(words[2]));
                if (!stopping) {
                    give(connection);
                }
                done.incrementAndGet();
            }
            case "rejected" -> send(connection, Integer.parseInt(words[2]));
            case "unknown" -> lost.put(words[2], String.join(" ", words));
            case "report" -> reports.put(member, String.join(" ", words));
            case "error" -> fail(String.join(" ", words));
            default -> {
                // Ignore state and view messages. The test queries the containers for that information.
            }
        }
    }

    @Override
    public String toString() {
        return done + " of " + given + " lines decided, lost " + lost + ", reports " + reports;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (DriverConnection connection : members.values()) {
            connection.close();
        }
    }
}
