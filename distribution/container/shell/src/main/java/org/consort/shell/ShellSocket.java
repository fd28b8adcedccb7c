package org.consort.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.consort.commands.NodeServices;
import org.consort.internal.Daemons;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The admin socket, which runs commands for any user who has access to the container's {@code run} folder. It listens
 * on a socket file in that folder, not on a port.
 */
final class ShellSocket {

    private static final Logger LOG = PlainTextLogger.of(ShellSocket.class);
    private static final int MOST_SESSIONS = 64;

    /** The first shell command that {@code consort start} runs. The server waits until this command is registered. */
    private static final String FIRST_COMMAND = "consort:status";

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final CommandProcessor processor;
    private final NodeServices node;
    private final Runnable whenCutOff;
    private final Path path;
    private final Path unready;
    private final ServerSocketChannel server;
    private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();

    /**
     * Opens the socket. The commands are registered before the file appears, so a client that finds it can use them.
     *
     * @param whenCutOff runs after each session that ends after the socket was closed
     */
    ShellSocket(Path home, CommandProcessor processor, NodeServices node, Runnable whenCutOff) throws IOException {
        this.whenCutOff = whenCutOff;
        this.processor = processor;
        this.node = node;
        this.path = shortest(home.resolve("run/shell.sock"));
        Files.createDirectories(path.toAbsolutePath().getParent());
        this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        // Bind to a temporary name, and rename the file when the socket is ready. Between bind and listen, a socket
        // file exists but refuses connections.
        this.unready = path.resolveSibling("shell.new");
        Files.deleteIfExists(unready);
        server.bind(UnixDomainSocketAddress.of(unready));
        Daemons.start(FullHeap.retrying(this::accept), "consort-shell");
    }

    /** Closes the socket and all sessions. */
    void close() throws IOException {
        server.close();
        for (SocketChannel client : clients) {
            client.close();
        }
        Files.deleteIfExists(unready);
        Files.deleteIfExists(path);
    }

    /**
     * Waits until the command processor has the Consort commands. It learns of them through the same service events as
     * this component, but possibly later.
     */
    private void awaitCommands() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        try (CommandSession session = processor.createSession(InputStream.nullInputStream(), nowhere, nowhere)) {
            while (server.isOpen()
                    && !(session.get(".commands") instanceof Collection<?> known && known.contains(FIRST_COMMAND))) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private void accept() {
        try {
            awaitCommands();
            if (server.isOpen() && Files.exists(unready)) {
                Files.move(unready, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
            while (server.isOpen()) {
                serve(server.accept());
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                LOG.error("the shell's socket {} failed; restart the bundle consort-shell", path, e);
            }
        }
    }

    private void serve(SocketChannel client) throws IOException {
        if (clients.size() >= MOST_SESSIONS) {
            LOG.warn("refused a shell session: {} are already open", MOST_SESSIONS);
            client.close();
            return;
        }
        clients.add(client);
        Daemons.start(
                () -> {
                    new ShellSession(client, processor, node).run();
                    clients.remove(client);
                    if (!server.isOpen()) {
                        whenCutOff.run();
                    }
                },
                "consort-shell-session");
    }

    /**
     * Returns the path relative to the working directory if that is shorter, because the path of a socket is limited to
     * about 100 bytes.
     */
    private static Path shortest(Path path) {
        Path fromHere = Path.of("").toAbsolutePath().relativize(path.toAbsolutePath());
        return fromHere.toString().length() < path.toString().length() ? fromHere : path;
    }
}
