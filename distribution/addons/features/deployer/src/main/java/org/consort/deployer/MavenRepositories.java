package org.consort.deployer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consort.internal.Digests;
import org.consort.spi.Blocking;
import org.jspecify.annotations.Nullable;

/** Finds jars in repositories that have Maven's layout. Downloads are verified, and are not cached. Not thread-safe. */
final class MavenRepositories {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final int CHECKSUM_BYTES = 4096;

    private final List<URI> repositories;
    private final Consumer<String> progress;
    private @Nullable HttpClient client;

    MavenRepositories(List<URI> repositories, Consumer<String> progress) {
        this.repositories = repositories;
        this.progress = progress;
    }

    /** Rejects a repository from which code cannot be loaded safely, and otherwise returns it. */
    static URI check(URI repository) {
        boolean local =
                "file".equals(repository.getScheme()) && !repository.isOpaque() && repository.getAuthority() == null;
        boolean remote = "https".equals(repository.getScheme()) && repository.getHost() != null;
        if (repository.getUserInfo() != null) {
            throw new IllegalArgumentException("the repository at " + repository.getHost()
                    + " has credentials, which are not supported: download the bundles with Maven first");
        } else if (!local && !remote) {
            throw new IllegalArgumentException(
                    "invalid repository " + repository + ": use https://HOST/PATH or file:/PATH");
        }
        return repository;
    }

    /** Returns the name of an artifact's file: {@code artifactId-version[-classifier].type}. */
    static String fileName(String id) {
        String[] parts = id.split(":", -1);
        String type = parts.length == 3 || parts[2].equals("bundle") ? "jar" : parts[2];
        return parts[1] + "-" + parts[parts.length - 1] + (parts.length == 5 ? "-" + parts[3] : "") + "." + type;
    }

    /** Returns the jar from the first repository that has it. Throws if it is larger than {@code roomBytes}. */
    Optional<Pieces> find(String id, int roomBytes) throws IOException {
        String[] parts = id.split(":", -1);
        String path = String.join("/", parts[0].replace('.', '/'), parts[1], parts[parts.length - 1], fileName(id));
        for (URI repository : repositories) {
            URI uri = URI.create(repository.toString().replaceFirst("/*$", "/") + path);
            Optional<Pieces> jar = "file".equals(uri.getScheme())
                    ? ArchiveReader.readFile(Path.of(uri), roomBytes)
                    : download(id, uri, roomBytes);
            if (jar.isPresent()) {
                return jar;
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return repositories.toString();
    }

    private Optional<Pieces> download(String id, URI uri, int roomBytes) throws IOException {
        progress.accept("downloading " + id + " from " + uri.getHost());
        Optional<Pieces> jar = get(uri, roomBytes);
        if (jar.isPresent() && !verify(uri, jar.get(), "SHA-256") && !verify(uri, jar.get(), "SHA-1")) {
            throw new IOException(
                    uri + " has no .sha256 or .sha1 file, so it can't be verified: publish it with a checksum");
        }
        return jar;
    }

    /**
     * Verifies a jar against the repository's checksum file for the algorithm. Returns false if there is no such file,
     * and throws if the checksum does not match.
     */
    private boolean verify(URI uri, Pieces jar, String algorithm) throws IOException {
        String suffix = "." + algorithm.replace("-", "").toLowerCase(Locale.ROOT);
        Optional<String> expected = get(URI.create(uri + suffix), CHECKSUM_BYTES)
                .map(text -> new String(text.joined(), StandardCharsets.US_ASCII)
                        .strip()
                        .split("\\s", 2)[0]);
        MessageDigest digest = Digests.of(algorithm);
        jar.arrays().forEach(digest::update);
        String actual = HexFormat.of().formatHex(digest.digest());
        if (expected.isPresent() && !expected.get().equalsIgnoreCase(actual)) {
            throw new IOException(
                    uri + " does not match its " + suffix + " file: try again, or use another repository");
        }
        return expected.isPresent();
    }

    private Optional<Pieces> get(URI uri, int limitBytes) throws IOException {
        Queue<byte[]> body = new ConcurrentLinkedQueue<>();
        AtomicLong bodyBytes = new AtomicLong();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> exchange = client().sendAsync(
                        HttpRequest.newBuilder(uri).timeout(RESPONSE_TIMEOUT).build(),
                        response -> response.statusCode() != 200
                                ? HttpResponse.BodySubscribers.discarding()
                                : HttpResponse.BodySubscribers.ofByteArrayConsumer(chunk -> {
                                    chunk.filter(bytes -> !status.isDone()).ifPresent(body::add);
                                    if (bodyBytes.addAndGet(chunk.map(bytes -> bytes.length)
                                                    .orElse(0))
                                            > limitBytes) {
                                        status.completeExceptionally(
                                                new IOException("it has more than " + limitBytes + " bytes"));
                                    }
                                }));
        exchange.thenAccept(response -> status.complete(response.statusCode())).exceptionally(failure -> {
            status.completeExceptionally(failure);
            return null;
        });
        try {
            return isFound(uri, status) ? Optional.of(new Pieces(List.copyOf(body))) : Optional.empty();
        } finally {
            exchange.cancel(true);
        }
    }

    private static boolean isFound(URI uri, CompletableFuture<Integer> status) throws IOException {
        String why;
        try {
            int code = Blocking.get(status, DOWNLOAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (code == 200 || code == 404) {
                return code == 200;
            }
            why = "the server answered with status " + code;
        } catch (ExecutionException e) {
            why = String.valueOf(e.getCause());
        } catch (TimeoutException e) {
            why = "it took more than " + DOWNLOAD_TIMEOUT.toMinutes() + " minutes";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download of " + uri + " was interrupted");
        }
        throw new IOException("can't download " + uri + ": " + why
                + ". Put the jar next to the feature, or set 'repositories' in " + DeployerSettings.PID + ".cfg");
    }

    /**
     * Returns the HTTP client, which is created lazily because it starts threads. The client uses the JVM's proxy
     * settings.
     */
    private HttpClient client() {
        if (client == null) {
            client = HttpClient.newBuilder()
                    .connectTimeout(CONNECT_TIMEOUT)
                    .followRedirects(HttpClient.Redirect.NORMAL)
                    .build();
        }
        return client;
    }
}
