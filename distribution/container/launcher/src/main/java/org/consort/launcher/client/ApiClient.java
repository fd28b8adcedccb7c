package org.consort.launcher.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A blocking client for the HTTP API of one node. It does not use {@code java.net.http}, which would add a second to the start of a process that
 * sends a single request.
 */
public final class ApiClient {

    private static final int MOST_PORT = 65_535;
    static final int CONNECT_MILLIS = 5_000;

    private static final String DEFAULT_PORT = ":7880";
    private static final int FIRST_FAILURE = 300;

    private final String root;
    private final Optional<String> token;
    /** The file that the token is from, if only its owner may get the token. */
    private final Optional<Path> localTokens;

    /**
     * The response of a node.
     *
     * @param status of HTTP
     * @param text the body
     */
    public record Answer(int status, String text) {
        /** Whether the request succeeded. */
        public boolean isGood() {
            return status < FIRST_FAILURE;
        }
    }

    /** A client without a token. */
    public ApiClient(String address) {
        this(address, Optional.empty());
    }

    /** A client with a token. An address is {@code HOST}, {@code HOST:PORT}, or the URL of a proxy, {@code https://…}. */
    public ApiClient(String address, Optional<String> token) {
        this(address, token, Optional.empty());
    }

    private ApiClient(String address, Optional<String> token, Optional<Path> localTokens) {
        boolean whole = address.contains("://");
        boolean hasPort = address.matches(".*:\\d+") && !address.matches("[^\\[]*:[^\\]]*:.*");
        this.root = whole ? address.replaceAll("/+$", "") : "http://" + address + (hasPort ? "" : DEFAULT_PORT);
        this.token = token;
        this.localTokens = localTokens;
    }

    /** A client for a node of this machine. It sends the token only to processes of root and of the file's owner. */
    static ApiClient local(String address, Path tokens) throws IOException {
        return new ApiClient(address, token(tokens), Optional.of(tokens));
    }

    /**
     * Returns the first of the tokens with the most rights in a file: from a line {@code NAME = TOKEN}, or a line with only a token.
     *
     * @throws IOException if it can't be read or has none
     */
    public static Optional<String> token(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException("cannot read the token in " + file + ": ask the file's owner, or use --token FILE");
        }
        Optional<String> first = TextFile.read(file)
                .lines()
                .map(String::trim)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .sorted(Comparator.comparingInt(ApiClient::missingRights))
                .map(line -> line.substring(line.indexOf('=') + 1).trim())
                .findFirst();
        if (first.isEmpty()) {
            throw new IOException("no NAME = TOKEN line in " + file);
        }
        return first;
    }

    private static int missingRights(String line) {
        return line.matches("[^=]*:\\s*read\\s*=.*") ? 2 : line.matches("[^=]*:\\s*write\\s*=.*") ? 1 : 0;
    }

    /** The root URL, for a browser. */
    public String root() {
        return root + "/";
    }

    /**
     * Sends a request once. It is never repeated automatically, because the node may have carried it out.
     *
     * @throws IOException if no answer came
     */
    public Answer send(String method, String path, Optional<byte[]> body) throws IOException {
        return send(new Request(method, path, body, Optional.empty()));
    }

    /**
     * Sends a request once, and passes on the lines of a successful response as they arrive. The answer then has no text.
     *
     * @throws IOException if no answer came, or if it broke off
     */
    public Answer follow(String method, String path, Optional<byte[]> body, Consumer<String> lines) throws IOException {
        return send(new Request(method, path, body, Optional.of(lines)));
    }

    private Answer send(Request request) throws IOException {
        URI address = URI.create(root + request.path());
        if (address.getAuthority() == null || address.getAuthority().startsWith(":")) {
            throw new IOException("the address has no host: use HOST:PORT");
        }
        if (address.getPort() > MOST_PORT) {
            throw new IOException("invalid port " + address.getPort());
        }
        if (localTokens.isPresent()) {
            return new LocalRequest(request, address, token.orElseThrow()).send(localTokens.get());
        }
        URLConnection opened = address.toURL().openConnection();
        if (!(opened instanceof HttpURLConnection connection)) {
            throw new IOException("'" + root + "' is not an HTTP address");
        }
        return send(request, connection);
    }

    private Answer send(Request request, HttpURLConnection connection) throws IOException {
        Optional<byte[]> body = request.body();
        connection.setRequestMethod(request.method());
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(request.timeoutMillis());
        connection.setInstanceFollowRedirects(false);
        token.ifPresent(shown -> connection.setRequestProperty("Authorization", "Bearer " + shown));
        if (body.isPresent()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/octet-stream");
            // If the length is set, the JDK does not send the body a second time.
            connection.setFixedLengthStreamingMode(body.get().length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body.get());
            }
        }
        int status = connection.getResponseCode();
        InputStream in = status < FIRST_FAILURE + 100 ? connection.getInputStream() : connection.getErrorStream();
        if (in == null) {
            return new Answer(status, "");
        }
        try (in) {
            return request.read(status, in);
        }
    }
}
