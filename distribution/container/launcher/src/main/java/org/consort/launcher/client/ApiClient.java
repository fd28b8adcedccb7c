package org.consort.launcher.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.consort.commands.Endpoint;
import org.consort.internal.TokenFile;

/**
 * A blocking client for the HTTP API of one node. It does not use {@code java.net.http}, which would add a second to
 * the start of a process that sends a single request.
 */
public final class ApiClient implements Endpoint {

    private static final int MOST_PORT = 65_535;
    private static final int CONNECT_MILLIS = 5_000;

    private static final int CHUNK_BYTES = 64 << 10;
    private static final String DEFAULT_PORT = ":7880";

    private final String root;
    private final Optional<String> token;
    /** Creates a client that sends no authentication token. */
    public ApiClient(String address) {
        this(address, Optional.empty());
    }

    /**
     * A client with a token. The address is {@code HOST}, {@code HOST:PORT}, or the URL of a proxy, such as
     * {@code https://…}.
     */
    public ApiClient(String address, Optional<String> token) {

        boolean whole = address.contains("://");
        boolean hasPort = address.matches(".*:\\d+") && !address.matches("[^\\[]*:[^\\]]*:.*");
        this.root = whole ? address.replaceAll("/+$", "") : "http://" + address + (hasPort ? "" : DEFAULT_PORT);
        this.token = token;
    }

    /**
     * Returns the token with the most rights in a file, or the first such token if there are several. Each line of the
     * file is either {@code NAME = TOKEN} or only a token.
     *
     * @throws IOException if the file cannot be read or contains no token
     */
    public static Optional<String> token(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException("cannot read the token in " + file + ": ask the file's owner, or use --token FILE");
        }
        try {
            return Optional.of(TokenFile.strongest(TextFile.read(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException("the token file " + file + " " + e.getMessage(), e);
        }
    }

    /** The root URL, for a browser. */
    public String root() {
        return root + "/";
    }

    @Override
    public String toString() {
        return root();
    }

    @Override
    public int exchange(Request request, OutputStream out) throws IOException {
        URI address = URI.create(root + request.target());
        if (address.getAuthority() == null || address.getAuthority().startsWith(":")) {
            throw new IOException("the address has no host: use HOST:PORT");
        }
        if (address.getPort() > MOST_PORT) {
            throw new IOException("invalid port " + address.getPort());
        }

        URLConnection opened = address.toURL().openConnection();
        if (!(opened instanceof HttpURLConnection connection)) {
            throw new IOException("'" + root + "' is not an HTTP address");
        }
        // A node answers within 30 s by default, but a streamed request needs a longer timeout, because the node sends
        // nothing while it downloads a bundle.
        Duration timeout = request.isStreamed()
                ? Duration.ofMinutes(10)
                : request.timeout().orElse(Duration.ofMinutes(1));
        connection.setRequestMethod(request.method());
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout((int) Math.min(Integer.MAX_VALUE, timeout.toMillis() + 1));
        connection.setInstanceFollowRedirects(false);
        token.ifPresent(shown -> connection.setRequestProperty("Authorization", "Bearer " + shown));
        if (!request.method().equals("GET")) {
            sendBody(request, connection);
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            if (in != null) {
                in.transferTo(out);
            }
        }
        return status;
    }

    private static void sendBody(Request request, HttpURLConnection connection) throws IOException {
        byte[] body = request.body().orElse(new byte[0]);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/octet-stream");
        // Always set a streaming mode, even for an empty body. Otherwise the JDK silently repeats a request that gets
        // no response.
        if (request.upload().isPresent()) {
            connection.setChunkedStreamingMode(CHUNK_BYTES);
        } else {
            connection.setFixedLengthStreamingMode(body.length);
        }
        OutputStream out = connection.getOutputStream();
        try {
            request.upload().orElse(new ByteArrayInputStream(body)).transferTo(out);
        } catch (IOException e) {
            // Disconnect instead of closing the stream, because closing it would signal to the node that the body is
            // complete.
            connection.disconnect();
            throw e;
        }
        out.close();
    }
}
