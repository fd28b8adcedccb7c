package org.consort.launcher.remote;

import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.consort.feature.BundleArtifact;
import org.consort.launcher.client.JsonText;

/**
 * Packs a feature for a node that can't read this machine's disk: the document, and the jars that are found here. The node looks for the
 * other jars in its own repositories, and checks everything.
 */
final class FeatureZip {

    /** The specification allows comments. The first alternative keeps strings that look like them. */
    private static final Pattern COMMENT = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")|//.*|/\\*(?s:.*?)\\*/");

    private static final int TIMEOUT_MILLIS = 30_000;

    private final Path file;
    private final List<URI> repositories;
    private final Consumer<String> progress;
    private final Set<String> packed = new HashSet<>();

    /**
     * Prepares to pack a feature.
     *
     * @param repositories the URLs or directories of Maven repositories
     * @throws IllegalArgumentException if a URL is invalid, or does not protect downloads
     */
    FeatureZip(Path file, List<String> repositories, Consumer<String> progress) {
        this.file = file;
        this.repositories = repositories.stream().map(FeatureZip::repository).toList();
        this.progress = progress;
    }

    private static URI repository(String given) {
        URI uri = given.matches("\\w+:/.*") ? URI.create(given) : Path.of(given).toUri();
        if (!uri.toString().matches("(file:|https://|http://(localhost|127\\.0\\.0\\.1)(:\\d+)?(/|$)).*")) {
            throw new IllegalArgumentException("--repository must be a directory or an https URL, not '" + given + "'");
        }
        return uri.toString().endsWith("/") ? uri : URI.create(uri + "/");
    }

    /** Returns the body of the request. A ZIP file is sent as it is. So is invalid JSON, because the node explains the error better. */
    byte[] bytes() throws IOException {
        byte[] document = read(file);
        List<?> bundles = bundles(document);
        if (bundles.isEmpty()) {
            return document;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            // Jars are compressed already.
            zip.setLevel(Deflater.NO_COMPRESSION);
            add(zip, "feature.json", document);
            for (Object bundle : bundles) {
                Map<?, ?> attributes = bundle instanceof Map<?, ?> map ? map : Map.of("id", bundle);
                if (attributes.get("file") instanceof String path) {
                    add(zip, path, read(file.resolveSibling(path)));
                } else if (attributes.get("id") instanceof String id) {
                    addIfFound(zip, id);
                }
            }
        }
        return bytes.toByteArray();
    }

    private static List<?> bundles(byte[] document) {
        String text = new String(document, StandardCharsets.UTF_8).replaceFirst("^\ufeff", "");
        try {
            return text.startsWith("PK")
                            || !(JsonText.read(COMMENT.matcher(text).replaceAll("$1")) instanceof Map<?, ?> feature)
                            || !(feature.get("bundles") instanceof List<?> bundles)
                    ? List.of()
                    : bundles;
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    private void addIfFound(ZipOutputStream zip, String id) throws IOException {
        if (!id.matches("[\\w.+-]+(:[\\w.+-]+){2,4}")) {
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
            Optional<byte[]> jar = download(address);
            if (jar.isPresent()) {
                add(zip, name, jar.get());
                return;
            }
        }
    }

    private Optional<byte[]> download(URI address) throws IOException {
        URLConnection connection = address.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            progress.accept("downloading " + address);
            // The node refuses a jar that is longer.
            byte[] jar = in.readNBytes(BundleArtifact.MAX_BYTES + 1);
            if (jar.length <= BundleArtifact.MAX_BYTES && jar.length < connection.getContentLengthLong()) {
                throw new IOException("the connection was closed");
            }
            return Optional.of(jar);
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
