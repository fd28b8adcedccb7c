package org.consort.deployer;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureReader;
import org.consort.internal.ByteOrderMark;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reads a feature from a JSON document or a ZIP file, and collects its jars in memory. */
@Component(service = FeatureReader.class)
public final class ArchiveReader implements FeatureReader {

    private static final String DOCUMENT = "feature.json";

    /** The name that error messages use for a document whose file name is unknown. */
    private static final String UNNAMED = "the document";

    private static final String LIMITS =
            "a jar may have 128 MiB, and a feature's jars an eighth of this node's heap, at most 512 MiB";

    private static final int PIECE_BYTES = 8 << 10;
    private static final int MAX_JSON_BYTES = 3 * FeatureDefinition.MAX_JSON_CHARS;
    private static final int MAX_ZIP_ENTRIES = 4 * FeatureDefinition.MAX_BUNDLES;

    /** Reads the files in the folder or ZIP file that contains a feature's document. */
    private interface Folder {
        Optional<Pieces> read(String path, int roomBytes) throws IOException;
    }

    /** Provides the Maven repositories from the node's configuration. */
    interface Repositories {
        List<URI> list() throws IOException;
    }

    private final Repositories configured;
    private final long limitBytes;

    /** Creates a reader that takes its Maven repositories from the node's deployer settings. */
    @Activate
    public ArchiveReader(BundleContext context, @Reference ConfigurationAdmin admin) {
        this(
                () -> DeployerSettings.read(admin, context).repositories(),
                Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 8));
    }

    ArchiveReader(Repositories configured, long limitBytes) {
        this.configured = configured;
        this.limitBytes = limitBytes;
    }

    @Override
    public FeatureArchive read(Path file, List<URI> repositories, Consumer<String> progress) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is not a file that the node can read: check its path and permissions");
        }
        Path absolute = file.toAbsolutePath();
        try (InputStream in = Files.newInputStream(file)) {
            return read(
                    file.toString(),
                    in,
                    (path, roomBytes) -> readFile(absolute.resolveSibling(path), roomBytes),
                    maven(repositories, progress));
        }
    }

    @Override
    public FeatureArchive read(InputStream content, Consumer<String> progress) throws IOException {
        return read(UNNAMED, content, (path, roomBytes) -> Optional.empty(), maven(List.of(), progress));
    }

    /** Reads a jar, if the file exists. Throws if it is larger than the room that its feature has left. */
    static Optional<Pieces> readFile(Path file, int roomBytes) throws IOException {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(readJar(file.toString(), in, roomBytes));
        }
    }

    private MavenRepositories maven(List<URI> first, Consumer<String> progress) throws IOException {
        try {
            for (URI given : first) {
                if (MavenRepositories.check(given).getScheme().equals("file") && !Files.isDirectory(Path.of(given))) {
                    throw new IOException("repository " + Path.of(given) + " is not a directory: check its path");
                }
            }
            return new MavenRepositories(
                    Stream.concat(first.stream(), configured.list().stream())
                            .map(MavenRepositories::check)
                            .toList(),
                    progress);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private FeatureArchive read(String source, InputStream content, Folder folder, MavenRepositories maven)
            throws IOException {
        BufferedInputStream in = new BufferedInputStream(content);
        in.mark(2);
        boolean isZip = in.read() == 'P' && in.read() == 'K';
        in.reset();
        try {
            if (!isZip) {
                return collect(source, readAll(source, in, MAX_JSON_BYTES), folder, maven, 0);
            }
            Map<String, Pieces> files = unzip(in);
            Pieces json = files.get(DOCUMENT);
            if (json == null && files.containsKey(JarFile.MANIFEST_NAME)) {
                throw new IOException(
                        "the file is a jar, not a feature: write a JSON document that lists it (docs/guide/features.md)");
            } else if (json == null) {
                throw new IOException(
                        "the ZIP file has no " + DOCUMENT + ": put the document at its top level, under that name");
            } else if (json.length() > MAX_JSON_BYTES) {
                throw new IOException(DOCUMENT + " has more than " + MAX_JSON_BYTES + " bytes: split the feature");
            }
            long unzippedBytes =
                    files.values().stream().mapToLong(Pieces::length).sum();
            return collect(
                    UNNAMED, json.joined(), (path, room) -> Optional.ofNullable(files.get(path)), maven, unzippedBytes);
        } catch (IllegalArgumentException e) {
            throw new IOException(source + ": " + e.getMessage(), e);
        }
    }

    private FeatureArchive collect(String source, byte[] bytes, Folder folder, MavenRepositories maven, long heldBytes)
            throws IOException {
        String json = decode(bytes);
        FeatureDocument document = FeatureDocument.parse(source, json);
        FeatureArchive.Builder archive = FeatureArchive.builder(document.id(), json);
        long totalBytes = 0;
        for (FeatureDocument.BundleEntry bundle : document.bundles()) {
            Pieces jar = find(bundle, folder, maven, roomBytes(Math.max(heldBytes, totalBytes)));
            totalBytes = checkTotal(totalBytes + jar.length());
            archive.bundleInPieces(bundle.id(), jar.arrays());
        }
        return archive.build();
    }

    private static Pieces find(
            FeatureDocument.BundleEntry bundle, Folder folder, MavenRepositories maven, int roomBytes)
            throws IOException {
        String name = bundle.file().orElse(MavenRepositories.fileName(bundle.id()));
        Optional<Pieces> jar = folder.read(relative(name), roomBytes);
        String missing = "bundle " + bundle.id() + " was not found: there is no file " + name + " next to the document";
        if (jar.isPresent()) {
            return jar.get();
        } else if (bundle.file().isPresent()) {
            throw new IllegalArgumentException(missing + ". Correct its 'file', or send both in a ZIP file");
        }
        return maven.find(bundle.id(), roomBytes)
                .orElseThrow(() -> new IllegalArgumentException(
                        missing + ", and it is not in the repositories " + maven + ". Check its coordinates"));
    }

    /** Reads all entries of a ZIP file into memory. Does not close the stream, which belongs to the caller. */
    private Map<String, Pieces> unzip(InputStream in) throws IOException {
        Map<String, Pieces> files = new HashMap<>();
        ZipInputStream zip = new ZipInputStream(in);
        long totalBytes = 0;
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            Pieces file = readJar(entry.getName(), zip, roomBytes(totalBytes));
            totalBytes += file.length();
            if (files.put(relative(entry.getName()), file) != null || files.size() > MAX_ZIP_ENTRIES) {
                throw new IOException("the ZIP file has a duplicate entry, or more than " + MAX_ZIP_ENTRIES
                        + " entries: include only the document and its jars");
            }
        }
        return files;
    }

    /** Returns how large the next jar may be. */
    private int roomBytes(long usedBytes) {
        return (int) Math.min(BundleArtifact.MAX_BYTES, limitBytes - usedBytes);
    }

    private static Pieces readJar(String name, InputStream in, int roomBytes) throws IOException {
        List<byte[]> pieces = new ArrayList<>();
        long bytes = 0;
        for (byte[] piece = in.readNBytes(PIECE_BYTES); piece.length > 0; piece = in.readNBytes(PIECE_BYTES)) {
            bytes += piece.length;
            if (bytes > roomBytes) {
                throw new IOException(
                        name + " has more than " + roomBytes + " bytes, which is the room that is left: " + LIMITS);
            }
            pieces.add(piece);
        }
        return new Pieces(pieces);
    }

    private long checkTotal(long bytes) {
        if (bytes > limitBytes) {
            throw new IllegalArgumentException("the feature has more than " + limitBytes + " bytes: " + LIMITS);
        }
        return bytes;
    }

    private static String relative(String path) {
        if (path.startsWith("/")
                || path.contains("\\")
                || path.contains(":")
                || List.of(path.split("/", -1)).contains("..")) {
            throw new IllegalArgumentException(
                    "the path '" + path
                            + "' is not allowed: use a relative path with '/' and without '..', in the document's folder or below it");
        }
        return path.replaceFirst("^\\./", "");
    }

    private static byte[] readAll(String name, InputStream in, int limitBytes) throws IOException {
        byte[] bytes = in.readNBytes(limitBytes + 1);
        if (bytes.length > limitBytes) {
            throw new IOException(name + " has more than " + limitBytes + " bytes: check that it is the right file");
        }
        return bytes;
    }

    private static String decode(byte[] bytes) {
        try {
            String json = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (json.length() > FeatureDefinition.MAX_JSON_CHARS) {
                throw new IllegalArgumentException(
                        "it has more than " + FeatureDefinition.MAX_JSON_CHARS + " characters: split the feature");
            }
            return ByteOrderMark.strip(json);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("it is not UTF-8: save it as UTF-8", e);
        }
    }
}
