package org.consort.demo;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * The connection between the driver and a container: a Unix-domain socket, so that the demo opens no port. In both
 * directions, a message is its length (4 bytes) and its text in ISO 8859-1, which preserves the bytes of any input.
 */
public final class DriverConnection implements AutoCloseable {

    private static final int FRAME_LIMIT = 2 << 20;
    private static final int BATCH_BYTES = 1 << 16;

    private final SocketChannel channel;
    private final BlockingQueue<String> outgoing = new LinkedBlockingQueue<>();

    /** Creates a connection over a socket channel that is already open. */
    public DriverConnection(SocketChannel channel) {
        this.channel = channel;
    }

    /** Connects to the driver. */
    static DriverConnection dial(Path socket) throws IOException {
        return new DriverConnection(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    }

    /**
     * Starts a thread that reads, and another that sends the queued messages.
     *
     * @param heard receives each message from the other end
     * @param ended runs when the other end has closed the connection
     */
    public void open(Consumer<String> heard, Runnable ended) {
        start(() -> read(heard, ended), "consort-demo-reader");
        start(this::write, "consort-demo-writer");
    }

    /** Sends a message, after those sent before. Never blocks. */
    public void send(String words) {
        outgoing.add(words);
    }

    /** Closes the connection. */
    @Override
    public void close() throws IOException {
        channel.close();
        outgoing.add("");
    }

    private void read(Consumer<String> heard, Runnable ended) {
        try (DataInputStream in = new DataInputStream(Channels.newInputStream(channel))) {
            while (true) {
                int length = in.readInt();
                if (length < 0 || length > FRAME_LIMIT) {
                    throw new IOException("words of " + length + " bytes");
                }
                heard.accept(new String(in.readNBytes(length), StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            // The other end has closed the connection. The 'ended' callback decides how to react.
            outgoing.add("");
            ended.run();
        }
    }

    private void write() {
        // Write to the channel directly, because up to Java 18 the JDK's channel stream blocks while another thread
        // reads the same channel.
        ByteArrayOutputStream waiting = new ByteArrayOutputStream();
        try (channel) {
            while (channel.isOpen()) {
                byte[] words = outgoing.take().getBytes(StandardCharsets.ISO_8859_1);
                waiting.writeBytes(ByteBuffer.allocate(4).putInt(words.length).array());
                waiting.writeBytes(words);
                if (outgoing.isEmpty() || waiting.size() >= BATCH_BYTES) {
                    ByteBuffer rest = ByteBuffer.wrap(waiting.toByteArray());
                    while (rest.hasRemaining()) {
                        channel.write(rest);
                    }
                    waiting.reset();
                }
            }
        } catch (IOException e) {
            // The other end has closed the connection, which the reading thread reports.
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void start(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
