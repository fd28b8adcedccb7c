package org.consort.features.machine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureSet;
import org.consort.models.ByteStreamReader;
import org.consort.models.ByteStreamWriter;
import org.consort.spi.feature.FeatureTask;

/**
 * The jars of a group, stored in chunks and keyed by SHA-256. Immutable, so that snapshots and the runtime can read it
 * on other threads. The runtime verifies the digests, because hashing would take too long on the group's thread.
 */
final class Jars implements FeatureTask.JarSource {

    static final long MAX_BYTES = 512L << 20;
    static final Jars EMPTY = new Jars(new TreeMap<>());

    /**
     * The size of a chunk, which is small enough that a chunk does not delay other entries for long. Only the last
     * chunk of a jar may be shorter.
     */
    static final int CHUNK_BYTES = 64 << 10;

    static final int DIGEST_BYTES = 64;

    private final SortedMap<String, List<byte[]>> chunks;

    /** A part of a jar. */
    record Chunk(String sha256, int offset, int length) {}

    private Jars(SortedMap<String, List<byte[]>> chunks) {
        this.chunks = chunks;
    }

    /** Returns the memory that the jars take, counting every chunk at its full size. */
    long heapBytes() {
        return chunks.values().stream().mapToLong(List::size).sum() * CHUNK_BYTES;
    }

    /** Returns the chunks that are still missing for the given features, in the order in which they must arrive. */
    Stream<Chunk> missing(FeatureSet features) {
        // Remove duplicates first. A proposal can list one large jar 65,536 times, and that must not stall the group's
        // thread.
        return features.bundles().stream()
                .map(bundle -> new Chunk(bundle.sha256(), 0, bundle.sizeBytes()))
                .distinct()
                .flatMap(whole -> missing(whole.sha256(), whole.length()));
    }

    private Stream<Chunk> missing(String sha256, int size) {
        return IntStream.range(chunksOf(sha256).size(), (size + CHUNK_BYTES - 1) / CHUNK_BYTES)
                .map(index -> index * CHUNK_BYTES)
                .mapToObj(offset -> new Chunk(sha256, offset, Math.min(CHUNK_BYTES, size - offset)));
    }

    /** Returns a copy of these jars with a chunk appended to one jar. The array is not copied. */
    Jars append(String sha256, byte[] chunk) {
        List<byte[]> longer = new ArrayList<>(chunksOf(sha256));
        longer.add(chunk);
        SortedMap<String, List<byte[]>> next = new TreeMap<>(chunks);
        next.put(sha256, longer);
        return new Jars(next);
    }

    /** Returns a copy that contains only the jars of the given features. */
    Jars retain(FeatureSet features) {
        SortedMap<String, List<byte[]>> next = new TreeMap<>();
        features.bundles().forEach(bundle -> next.put(bundle.sha256(), chunksOf(bundle.sha256())));
        return new Jars(next);
    }

    @Override
    public InputStream open(BundleArtifact bundle) {
        return new SequenceInputStream(Collections.enumeration(chunksOf(bundle.sha256()).stream()
                .map(ByteArrayInputStream::new)
                .toList()));
    }

    private List<byte[]> chunksOf(String sha256) {
        return chunks.getOrDefault(sha256, List.of());
    }

    void write(ByteStreamWriter out) throws IOException {
        out.fields().putInt(chunks.size());
        for (var jar : chunks.entrySet()) {
            out.fields().putText(jar.getKey()).putInt(jar.getValue().size());
            for (byte[] chunk : jar.getValue()) {
                out.putBytes(chunk);
            }
        }
    }

    static Jars read(ByteStreamReader in) throws IOException {
        SortedMap<String, List<byte[]>> read = new TreeMap<>();
        long bytes = 0;
        for (int jars = in.count(Integer.MAX_VALUE); jars > 0; jars--) {
            String sha256 = in.getSection(DIGEST_BYTES).getRawText(DIGEST_BYTES);
            List<byte[]> jar = new ArrayList<>();
            for (int left = in.count(BundleArtifact.MAX_BYTES / CHUNK_BYTES); left > 0; left--) {
                byte[] chunk = in.getBytes(CHUNK_BYTES);
                bytes += chunk.length;
                in.check(bytes <= MAX_BYTES, "its jars are too large");
                jar.add(chunk);
            }
            read.put(sha256, jar);
        }
        return new Jars(read);
    }
}
