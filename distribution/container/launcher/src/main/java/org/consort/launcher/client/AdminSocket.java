package org.consort.launcher.client;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consort.commands.CommandException;
import org.consort.commands.Endpoint;

/**
 * The client of a container's Unix-domain socket, which only the owner of the home can open.
 *
 * <p>The client sends a mode, a command and the user's working directory, each as modified UTF-8 with a length. The
 * rest of the client's data depends on the mode: nothing ({@code run}), the standard input ({@code shell}), a line for
 * each prompt ({@code lines}), or a body ({@code request}), which may be sent in chunks. The container answers in
 * frames: a type (1 output, 2 error output, 3 end, 4 prompt, 5 completions), a length, and bytes. An end frame has four
 * bytes with the exit code, or with the status of a request. A prompt frame contains a question, or a single zero byte
 * to ask for the next command. A completions frame has one completion per line.
 *
 * @param home the home of the container
 */
public record AdminSocket(Path home) implements Endpoint {

    /** The additional time that a container gets to answer. It is far more than a healthy container needs. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final String SILENT = "it is suspended (SIGSTOP), overloaded, or hung";
    private static final int OUTPUT = 1;
    private static final int ERROR = 2;
    private static final int END = 3;
    private static final int PROMPT = 4;
    private static final int WORDS = 5;
    private static final int FRAME_LIMIT_BYTES = 1 << 20;
    private static final int PATH_LIMIT_BYTES = 100;

    /**
     * Returns the socket file. It exists while the container accepts commands, and is left behind if the container is
     * killed.
     */
    public Path file() {
        return home.resolve("run/shell.sock");
    }

    /** Returns true if a process is listening on the socket {@link #file}. */
    public boolean isListening() {
        try {
            connect().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public int exchange(Request request, OutputStream out) throws IOException {
        Duration timeout = request.timeout().orElse(Duration.ofSeconds(30));
        byte[] body = request.body().orElse(new byte[0]);
        try (Connection connection = new Connection(this)) {
            connection.limit(request.isStreamed() ? Optional.empty() : Optional.of(timeout.plus(GRACE)));
            connection.begin(
                    "request",
                    request.method() + " " + request.target() + " " + timeout + " "
                            + (request.upload().isPresent() ? -1 : body.length));
            if (request.upload().isPresent()) {
                connection.sendChunks(request.upload().get());
            } else {
                connection.sendAll(new ByteArrayInputStream(body));
            }
            return connection.receive(out, Optional.empty());
        }
    }

    /** Runs a command line in the container's shell without a time limit, and returns the exit code. */
    public int run(String line, OutputStream out) throws IOException {
        return run(line, out, Optional.empty());
    }

    /**
     * Prints the container's health, after waiting at most {@code wait} for the container to become healthy. Returns
     * the exit code.
     */
    public int status(String options, Duration wait, OutputStream out) throws IOException {
        try {
            return run(
                    "consort:status " + options + " --wait " + wait.toMillis() + "ms",
                    out,
                    Optional.of(wait.plus(GRACE)));
        } catch (SocketTimeoutException e) {
            throw new CommandException(CommandException.ERROR, e.getMessage() + "; 'consort stop --force' kills it");
        }
    }

    private int run(String line, OutputStream out, Optional<Duration> limit) throws IOException {
        try (Connection connection = new Connection(this)) {
            connection.limit(limit);
            connection.begin("run", line.strip());
            return connection.receive(out, Optional.empty());
        }
    }

    /** Runs one command line in the container's shell or, if the line is blank, all lines of the standard input. */
    public int shell(String line) throws IOException {
        if (!line.isBlank()) {
            return WatchOption.isWanted(line) ? watch(line, Terminal.find()) : run(line, System.out);
        }
        Optional<Terminal> terminal = Terminal.find();
        try (Connection connection = new Connection(this)) {
            connection.begin(terminal.isPresent() ? "lines" : "shell", "");
            if (terminal.isEmpty()) {
                startDaemon(() -> connection.sendAll(System.in));
            }
            return connection.receive(System.out, terminal);
        }
    }

    private int watch(String line, Optional<Terminal> terminal) throws IOException {
        return WatchOption.until(terminal, () -> {
            int code = run(line, System.out);
            // Keep watching the status even if the container is unhealthy.
            return code == CommandException.ERROR && line.strip().matches("(consort:)?status .*") ? 0 : code;
        });
    }

    @Override
    public String toString() {
        return file().toString();
    }

    private SocketChannel connect() throws IOException {
        try {
            if (toString().getBytes(StandardCharsets.UTF_8).length <= PATH_LIMIT_BYTES) {
                return SocketChannel.open(UnixDomainSocketAddress.of(file()));
            }
            Path folder = Files.createTempDirectory("consort-");
            try {
                return SocketChannel.open(UnixDomainSocketAddress.of(
                        Files.createSymbolicLink(folder.resolve("s"), file().toAbsolutePath())));
            } finally {
                HomeFolders.delete(folder);
            }
        } catch (SocketException e) {
            throw new ConnectException(
                    "no container answers in " + home + ": " + e.getMessage() + "; --home DIR selects another home");
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "consort-admin-socket");
        thread.setDaemon(true);
        thread.start();
    }

    private static final class Connection implements Closeable {

        private final AdminSocket socket;
        private final SocketChannel channel;
        private final CountDownLatch closed = new CountDownLatch(1);
        private volatile boolean hasAnswered;
        private Duration timeout = GRACE;

        Connection(AdminSocket socket) throws IOException {
            this.socket = socket;
            this.channel = socket.connect();
        }

        /**
         * Closes the connection when the time limit has passed. Without a limit, only prints a warning if the container
         * does not answer.
         */
        void limit(Optional<Duration> limit) {
            timeout = limit.orElse(GRACE);
            startDaemon(() -> {
                try {
                    if (closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS) || limit.isPresent()) {
                        channel.close();
                    } else if (!hasAnswered) {
                        System.err.println(
                                "consort: no answer yet. If 'consort status' gets no answer from the container either, "
                                        + SILENT);
                    }
                } catch (InterruptedException | IOException e) {
                    throw new IllegalStateException(e);
                }
            });
        }

        void begin(String mode, String command) throws IOException {
            DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel));
            out.writeUTF(mode);
            out.writeUTF(command);
            out.writeUTF(System.getProperty("user.dir"));
        }

        /**
         * Sends the whole input and shuts down the output. It writes to the channel directly, because up to Java 18 the
         * JDK's channel stream blocks while another thread reads the same channel.
         */
        void sendAll(InputStream in) {
            byte[] piece = new byte[1 << 13];
            try {
                for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
                    write(ByteBuffer.wrap(piece, 0, length));
                }
                channel.shutdownOutput();
            } catch (IOException e) {
                // The container has closed its end of the socket. The frames that it sent earlier contain the reason.
            }
        }

        /**
         * Sends the input in length-prefixed chunks. Throws only if reading the input fails, and returns silently if
         * the container stops reading.
         */
        void sendChunks(InputStream in) throws IOException {
            byte[] chunk = new byte[Integer.BYTES + (64 << 10)];
            for (int length = 1; length > 0; ) {
                // Suppress the warning about a missing answer, because the container sends nothing during an upload.
                hasAnswered = true;
                length = in.readNBytes(chunk, Integer.BYTES, chunk.length - Integer.BYTES);
                try {
                    write(ByteBuffer.wrap(chunk, 0, Integer.BYTES + length).putInt(0, length));
                } catch (IOException hasRefused) {
                    return;
                }
            }
        }

        private void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }

        int receive(OutputStream out, Optional<Terminal> terminal) throws IOException {
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            try {
                while (true) {
                    int type = in.readUnsignedByte();
                    hasAnswered = true;
                    int length = in.readInt();
                    if (length < 0 || length > FRAME_LIMIT_BYTES) {
                        throw new IOException("the container sent a frame of " + length + " bytes");
                    }
                    byte[] frame = new byte[length];
                    in.readFully(frame);
                    switch (type) {
                        case OUTPUT -> out.write(frame);
                        case ERROR -> System.err.write(frame);
                        case PROMPT ->
                            answer(
                                    terminal.orElseThrow(),
                                    length == 1 ? "" : new String(frame, StandardCharsets.UTF_8));
                        case WORDS ->
                            terminal.orElseThrow()
                                    .configure(
                                            new String(frame, StandardCharsets.UTF_8)
                                                    .lines()
                                                    .toList(),
                                            socket.file().resolveSibling("shell.history"));
                        case END -> {
                            return ByteBuffer.wrap(frame).getInt();
                        }
                        default -> throw new IOException("the container sent a frame of unknown type " + type);
                    }
                    out.flush();
                }
            } catch (EOFException e) {
                throw new IOException("the container closed the connection before the command finished", e);
            } catch (ClosedChannelException e) {
                throw new SocketTimeoutException(
                        "the container is running, but did not answer within " + timeout.toSeconds() + " s: " + SILENT);
            }
        }

        /**
         * Reads the next command line, or the answer to a question, from the terminal and sends it. A command with
         * {@code --watch} is repeated by this client instead.
         */
        private void answer(Terminal terminal, String question) throws IOException {
            Optional<String> line = terminal.readLine(question);
            while (line.filter(WatchOption::isWanted).isPresent()) {
                socket.watch(line.get(), Optional.of(terminal));
                line = terminal.readLine(question);
            }
            if (line.isEmpty()) {
                channel.shutdownOutput();
            } else {
                write(StandardCharsets.UTF_8.encode(line.get() + "\n"));
            }
        }

        @Override
        public void close() throws IOException {
            closed.countDown();
            channel.close();
        }
    }
}
