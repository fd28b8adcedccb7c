package org.consort.launcher;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.consort.launcher.client.Terminal;
import org.consort.launcher.client.WatchOption;

/**
 * Runs commands in the container behind a Unix-domain socket.
 *
 * <p>The client sends a mode ({@code run}, {@code shell} or {@code lines}), a command, and the user's working directory, each as modified UTF-8 with a length. Then it sends its standard
 * input, or, in mode {@code lines}, a line for each prompt. The container answers in frames: a type (1 output, 2 error output, 3 end, 4 prompt, 5
 * completions), a length, and bytes. The four bytes of an end are the exit code. Those of a prompt are a question, or a single zero to ask for the
 * next command. Completions are the words with which a command can begin, one a line.
 */
final class Client {

    private static final int OUTPUT = 1;
    private static final int ERROR = 2;
    private static final int END = 3;
    private static final int PROMPT = 4;
    private static final int WORDS = 5;
    /** Far more than a healthy container needs. */
    static final long ANSWER_SECONDS = 10;

    private static final int FRAME_LIMIT = 1 << 20;

    private final Path socket;
    private final OutputStream output;
    private volatile boolean answered;

    Client(Path socket) {
        this(socket, System.out);
    }

    Client(Path socket, OutputStream output) {
        this.output = output;
        this.socket = socket;
    }

    /** Runs one command or, if it is blank, an interactive shell. */
    int shell(String command) throws IOException {
        if (!command.isBlank()) {
            Thread watch = new Thread(this::printWaiting, "consort-watch");
            watch.setDaemon(true);
            watch.start();
            return WatchOption.isWanted(command) ? watch(command) : talk("run", command, Optional.empty());
        }
        Optional<Terminal> terminal = Terminal.find();
        if (terminal.isEmpty()) {
            return talk("shell", "", Optional.empty());
        }
        return talk("lines", "", Optional.of(new Prompt(terminal.get(), socket.resolveSibling("shell.history"))));
    }

    private int watch(String command) throws IOException {
        return WatchOption.until(Terminal.find(), () -> {
            int code = talk("run", command, Optional.empty());
            // An unhealthy container is worth watching, so this is no failure here.
            return code == Main.UNHEALTHY ? Main.OK : code;
        });
    }

    /** Runs one command. If there is no answer within this time, the process exits, since a healthy container answers by then. */
    int run(String command, long seconds) throws IOException {
        Thread watch = new Thread(() -> giveUp(seconds), "consort-watch");
        watch.setDaemon(true);
        watch.start();
        return talk("run", command, Optional.empty());
    }

    private void printWaiting() {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(ANSWER_SECONDS));
        if (!answered) {
            System.err.println(
                    "consort: no answer yet. If 'consort status' gets no answer either, the container is suspended (SIGSTOP), overloaded, or hung");
        }
    }

    private static void giveUp(long seconds) {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(seconds));
        System.err.println("consort: the container is running, but did not answer within " + seconds
                + " s: it is suspended (SIGSTOP), overloaded, or hung; 'consort stop --force' kills it");
        Runtime.getRuntime().halt(Main.UNHEALTHY);
    }

    private int talk(String mode, String command, Optional<Prompt> prompt) throws IOException {
        try (SocketChannel channel = open()) {
            DataOutputStream out = new DataOutputStream(Channels.newOutputStream(channel));
            out.writeUTF(mode);
            out.writeUTF(command.strip());
            // The script runs this process in the home, because the path of a socket must be short.
            out.writeUTF(System.getProperty("consort.directory", System.getProperty("user.dir")));
            out.flush();
            if (mode.equals("shell")) {
                Thread pump = new Thread(() -> copyInput(channel), "consort-input");
                pump.setDaemon(true);
                pump.start();
            }
            return printFrames(new DataInputStream(Channels.newInputStream(channel)), prompt, channel);
        }
    }

    private SocketChannel open() throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(Main.shortest(socket)));
            return channel;
        } catch (IOException e) {
            channel.close();
            throw new IOException(
                    "no container answers at " + socket + " (" + e.getMessage()
                            + "): start one with 'bin/consort start', or select another home with --home DIR",
                    e);
        }
    }

    /** Not by the JDK's stream: up to version 18, it waits for the thread that reads the same channel. */
    private static void copyInput(SocketChannel channel) {
        byte[] some = new byte[1 << 13];
        try {
            for (int length = System.in.read(some); length >= 0; length = System.in.read(some)) {
                ByteBuffer rest = ByteBuffer.wrap(some, 0, length);
                while (rest.hasRemaining()) {
                    channel.write(rest);
                }
            }
            channel.shutdownOutput();
        } catch (IOException e) {
            // The container has closed its end. The frames that it sent before say why.
            return;
        }
    }

    /** Sends the container the next line, or an answer to its question. A command with {@code --watch} is repeated by this client. */
    private void answer(Prompt prompt, String question, SocketChannel channel) throws IOException {
        Optional<String> line = question.isBlank() ? prompt.read() : prompt.read(question);
        while (line.filter(WatchOption::isWanted).isPresent()) {
            watch(line.get());
            line = prompt.read();
        }
        if (line.isEmpty()) {
            channel.shutdownOutput();
            return;
        }
        ByteBuffer rest = StandardCharsets.UTF_8.encode(line.get() + "\n");
        try {
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
        } catch (IOException e) {
            throw new IOException("the container closed the connection: " + e.getMessage(), e);
        }
    }

    private int printFrames(DataInputStream in, Optional<Prompt> prompt, SocketChannel channel) throws IOException {
        while (true) {
            int type;
            try {
                type = in.readUnsignedByte();
                answered = true;
            } catch (EOFException e) {
                throw new IOException("the container closed the connection before the command finished", e);
            }
            int length = in.readInt();
            if (length < 0 || length > FRAME_LIMIT) {
                throw new IOException("the container sent a frame of " + length + " bytes, more than " + FRAME_LIMIT);
            }
            byte[] piece = in.readNBytes(length);
            switch (type) {
                case OUTPUT -> print(output, piece);
                case ERROR -> print(System.err, piece);
                case PROMPT -> answer(prompt.orElseThrow(), text(piece), channel);
                case WORDS -> prompt.orElseThrow().learn(text(piece).lines().toList());
                case END -> {
                    return ByteBuffer.wrap(piece).getInt();
                }
                default -> throw new IOException("the container sent a frame of unknown type " + type);
            }
        }
    }

    private static String text(byte[] piece) {
        return piece.length == 1 ? "" : new String(piece, StandardCharsets.UTF_8);
    }

    private static void print(OutputStream to, byte[] piece) throws IOException {
        to.write(piece, 0, piece.length);
        to.flush();
    }
}
