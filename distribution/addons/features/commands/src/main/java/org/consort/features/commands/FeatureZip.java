package org.consort.features.commands;

import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.consort.commands.Json;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.internal.ByteOrderMark;

/**
 * Packs a feature into a ZIP file for a node that cannot read this machine's disk. The file contains the feature's
 * document and the jars that can be found from this machine. The node looks for the remaining jars in its own
 * repositories, and validates the whole feature.
 */
final class FeatureZip {

    private static final int TIMEOUT_MILLIS = 30_000;

    final Path file;
    final List<URI> repositories;
    private final Consumer<String> progress;
    private final Set<String> packed = new HashSet<>();

    /**
     * Prepares to pack a feature.
     *
     * @param repositories the URLs or directories of Maven repositories
     * @throws IllegalArgumentException if a directory does not exist, or a URL is invalid or insecure (neither https
     *     nor file)
     */
    FeatureZip(Path directory, String file, List<String> repositories, Consumer<String> progress) {
        this.file = directory.resolve(file);
        this.repositories = repositories.stream()
                .flatMap(each -> Stream.of(each.strip().split("\\s*,\\s*")))
                .map(each -> repository(directory, each))
                .toList();
        this.progress = progress;
    }

    private static URI repository(Path directory, String given) {
        URI uri = given.matches("\\w+:/.*")
                ? URI.create(given)
                : directory.resolve(given).toUri();
        if (!uri.toString().matches("(file:/(//)?[^/]|https://).*")) {
            throw new IllegalArgumentException("--repository must be a directory or an https URL, not '" + given + "'");
        }
        // Without this check, a mistyped directory would silently make the node fetch the bundles from its own
        // repositories.
        if (uri.getScheme().equals("file") && !Files.isDirectory(Path.of(uri))) {
            throw new IllegalArgumentException(
                    "--repository " + given + " is not a directory: check its path, or give an https URL");
        }
        return uri.toString().endsWith("/") ? uri : URI.create(uri + "/");
    }

    /**
     * Returns the body of the request. A file that is already a ZIP file is sent unchanged. Invalid JSON is also sent
     * unchanged, because the node gives a better error message.
     */
    byte[] bytes() throws IOException {
        byte[] document = read(file);
        List<?> bundles = bundles(document);
        if (bundles.isEmpty()) {
            return document;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            // Jars are already compressed.
            zip.setLevel(Deflater.NO_COMPRESSION);
            add(zip, "feature.json", document);
            for (Object bundle : bundles) {
                Map<?, ?> attributes = bundle instanceof Map<?, ?> map ? map : Map.of("id", bundle);
                if (attributes.get("file") instanceof String path) {
                    add(zip, path, read(below(path)));
                } else if (attributes.get("id") instanceof String id) {
                    addIfFound(zip, id);
                }
            }
        }
        return bytes.toByteArray();
    }

    /**
     * Resolves a path against the document's folder, and rejects paths outside that folder. An untrusted document must
     * not be able to make this command upload arbitrary files of the user.
     */
    private Path below(String path) throws IOException {
        if (path.startsWith("/") || List.of(path.split("/", -1)).contains("..")) {
            throw new IOException(file + ": the path '" + path
                    + "' is not allowed: use a relative path without '..', in the document's folder or below it");
        }
        return file.resolveSibling(path);
    }

    private static List<?> bundles(byte[] document) {
        if (document.length > 3 * FeatureDefinition.MAX_JSON_CHARS) {
            return List.of();
        }
        String text = ByteOrderMark.strip(new String(document, StandardCharsets.UTF_8));
        try {
            return Json.parse(text).get("bundles") instanceof List<?> bundles ? bundles : List.of();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private void addIfFound(ZipOutputStream zip, String id) throws IOException {
        if (!id.matches("\\w[\\w.+-]*(:\\w[\\w.+-]*){2,4}")) {
            return;
        }
        String[] parts = id.split(":", -1);
        String version = parts[parts.length - 1];
        String name = parts[1] + "-" + version + (parts.length == 5 ? "-" + parts[3] : "") + ".jar";
        if (Files.exists(file.resolveSibling(name))) {
            add(zip, name, read(file.resolveSibling(name)));
            return;
        }
        for (URI repository : repositories) {
            URI address = repository.resolve(String.join("/", parts[0].replace('.', '/'), parts[1], version, name));
            boolean isRemote = address.getScheme().equals("https");
            if (isRemote) {
                progress.accept("downloading " + id + " from " + address.getHost());
            }
            Optional<byte[]> jar = get(address);
            if (jar.isPresent()) {
                if (isRemote) {
                    verify(address, jar.get());
                }
                add(zip, name, jar.get());
                return;
            }
        }
    }

    /**
     * Checks that a downloaded jar matches the checksum that its repository has published. A node makes the same check
     * for its downloads.
     */
    private static void verify(URI address, byte[] jar) throws IOException {
        for (String algorithm : List.of("SHA-256", "SHA-1")) {
            String suffix = "." + algorithm.replace("-", "").toLowerCase(Locale.ROOT);
            Optional<byte[]> published = get(URI.create(address + suffix));
            if (published.isPresent()) {
                String expected = new String(published.get(), StandardCharsets.US_ASCII).strip();
                if (!expected.toLowerCase(Locale.ROOT).startsWith(digest(algorithm, jar))) {
                    throw new IOException(address + " does not match its " + suffix + " file: try again");
                }
                return;
            }
        }
        throw new IOException(address + " has no .sha256 or .sha1 file, so it can't be verified");
    }

    private static String digest(String algorithm, byte[] jar) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(jar));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has " + algorithm, e);
        }
    }

    private static Optional<byte[]> get(URI address) throws IOException {
        URLConnection connection = address.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            // Read one byte more than the limit, so that an oversized jar is detected and rejected later.
            return Optional.of(in.readNBytes(BundleArtifact.MAX_BYTES + 1));
        } catch (FileNotFoundException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException("cannot download " + address + ": " + e, e);
        }
    }

    private void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
        if (packed.add(name)) {
            zip.putNextEntry(new ZipEntry(name));
            zip.write(content);
        }
    }

    private static byte[] read(Path path) throws IOException {
        if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
            throw new IOException("cannot read " + path.toAbsolutePath().normalize()
                    + ": check that the file exists, and its permissions");
        }
        return Files.readAllBytes(path);
    }
}
