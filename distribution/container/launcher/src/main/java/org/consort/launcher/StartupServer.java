package org.consort.launcher;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.consort.internal.osgi.ConfigurationText;
import org.consort.launcher.client.TextFile;

/**
 * Answers health probes at the address of the HTTP server until that server opens, which is late in the startup. It
 * reports that the process is live but not ready, and requires no credentials. A single thread serves all clients
 * without blocking.
 */
final class StartupServer implements Closeable {

    private static final int MOST_CLIENTS = 64;

    private static final int PIECE_BYTES = 4096;
    private static final long POLL_MILLIS = 1000;

    // These documents are constants, because the container's class path has no JSON library.
    private static final String LIVE = """
            {"status":"live","reasons":[]}""";
    private static final String NOT_READY = """
            {"status":"not ready","reasons":[\
            "the node is starting: its HTTP server opens when its groups have formed; \
            'consort status' shows the progress"]}""";
    private static final String PROBLEM = """
            {"type":"urn:consort:problem:starting","title":"Starting","status":503,"detail":\
            "the node is starting: its HTTP server opens when its groups have formed; \
            'consort status' shows the progress"}""";

    /**
     * What a browser shows instead of the console. It reloads itself only when the HTTP server answers, because a
     * reload while the port changes hands would end on the browser's error page.
     */
    private static final String PAGE = """
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>Consort</title>
            <h1>This node is starting</h1>
            <p>The console opens here when the node's groups have formed. 'consort status' shows the progress.</p>
            <script>
            async function check() {
              const answer = await fetch("/").catch(() => undefined);
              answer && answer.status !== 503 ? location.reload() : setTimeout(check, 500);
            }
            check();
            </script>
            """;

    private final Path configuration;
    private final Thread thread = new Thread(this::serveAll, "consort-startup-server");
    private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);

    /** The open client connections, oldest first. */
    private final Queue<SocketChannel> clients = new ArrayDeque<>();

    /** Creates a server for the HTTP address that is configured in the given {@code org.consort.http.cfg}. */
    StartupServer(Path configuration) {
        this.configuration = configuration;
    }

    /**
     * Opens the port asynchronously, shortly after this method returns. If the port is not available, the HTTP server
     * reports that later.
     */
    void open() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes the port, which is free when this returns. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serveAll() {
        try (Selector selector = Selector.open();
                ServerSocketChannel listener = ServerSocketChannel.open()) {
            listener.bind(address()).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            // Stop if the configuration file is deleted, because no HTTP server will then open and close this server.
            while (!thread.isInterrupted() && Files.exists(configuration)) {
                selector.select(this::serve, POLL_MILLIS);
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("consort: cannot answer HTTP requests during startup: " + configuration + ": " + e);
        }
    }

    private InetSocketAddress address() throws IOException {
        Map<String, String> settings =
                new ConfigurationText(TextFile.read(configuration), System::getProperty).values();
        settings.values().removeIf(String::isEmpty);
        return new InetSocketAddress(
                settings.getOrDefault("host", "127.0.0.1"), Integer.parseInt(settings.getOrDefault("port", "7880")));
    }

    private void serve(SelectionKey key) {
        try {
            if (key.channel() instanceof ServerSocketChannel listener) {
                admit(listener.accept(), key.selector());
            } else {
                answer(key, (SocketChannel) key.channel());
            }
        } catch (IOException e) {
            // The client disconnected before it was accepted. It will try again.
        }
    }

    /**
     * Accepts a client. At the connection limit, closes the oldest connection, so that idle connections cannot lock out
     * a probe.
     */
    private void admit(SocketChannel client, Selector selector) throws IOException {
        clients.removeIf(each -> !each.isOpen());
        if (clients.size() == MOST_CLIENTS) {
            clients.remove().close();
        }
        clients.add(client);
        client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    }

    /**
     * Answers a request after the first read, which contains the whole request line at least for a probe. The rest of
     * the request is read and discarded, because otherwise the connection would be reset and the response might be
     * lost.
     */
    private void answer(SelectionKey key, SocketChannel client) throws IOException {
        try {
            int read = client.read(piece.clear());
            if (read < 0) {
                client.close();
            } else if (key.attachment() == null) {
                String request = new String(piece.array(), 0, read, StandardCharsets.ISO_8859_1);
                client.write(ByteBuffer.wrap(answer(request).getBytes(StandardCharsets.US_ASCII)));
                client.shutdownOutput();
                key.attach("answered");
            }
        } catch (IOException e) {
            client.close();
        }
    }

    private static String answer(String request) {
        if (request.contains(" /health/live ")) {
            return response("200 OK", "application/json", LIVE);
        } else if (request.contains(" /health/")) {
            return response("503 Service Unavailable", "application/json", NOT_READY);
        } else if (request.startsWith("GET / ") && request.contains("text/html")) {
            return response("503 Service Unavailable", "text/html", PAGE);
        }
        return response("503 Service Unavailable", "application/problem+json", PROBLEM);
    }

    private static String response(String status, String type, String body) {
        return "HTTP/1.1 " + status + "\r\nContent-Type: " + type + "\r\nContent-Length: " + body.length()
                + "\r\nCache-Control: no-store\r\nRetry-After: 1\r\nConnection: close\r\n\r\n" + body;
    }
}
