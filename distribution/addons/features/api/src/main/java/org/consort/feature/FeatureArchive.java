package org.consort.feature;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Provisional;
import org.consort.internal.Digests;

/** A feature with the jars of its bundles, in memory. {@link FeatureReader} creates one from files. Immutable. */
public final class FeatureArchive {

    private final FeatureDefinition definition;
    private final Map<String, ByteBuffer> jars;

    private FeatureArchive(FeatureDefinition definition, Map<String, ByteBuffer> jars) {
        this.definition = definition;
        this.jars = Map.copyOf(jars);
    }

    /**
     * Returns a builder for the feature with this ID and JSON document. Members read the document when they install the
     * feature, and reject it if its ID or bundles differ from the archive's.
     */
    public static Builder builder(String id, String json) {
        return new Builder(id, json);
    }

    /** Returns the feature's definition. It has no condition on members, so it selects all members. */
    public FeatureDefinition definition() {
        return definition;
    }

    /** Returns a read-only view of the jar with this digest, if the archive contains it. */
    public Optional<ByteBuffer> jar(String sha256) {
        return Optional.ofNullable(jars.get(sha256)).map(ByteBuffer::asReadOnlyBuffer);
    }

    /** Collects the jars of an archive. Not thread-safe. */
    public static final class Builder {

        private final String id;
        private final String json;
        private final List<BundleArtifact> bundles = new ArrayList<>();
        private final Map<String, ByteBuffer> jars = new HashMap<>();

        private Builder(String id, String json) {
            this.id = id;
            this.json = json;
        }

        /**
         * Adds a bundle. Bundles must be added in the order in which the feature's document lists them.
         *
         * @param jar the contents of the bundle's jar; the array is copied
         * @throws IllegalArgumentException if the ID is invalid, or the jar is empty or too large
         */
        public Builder bundle(String bundleId, byte[] jar) {
            return add(bundleId, ByteBuffer.wrap(jar.clone()));
        }

        /**
         * Like {@link #bundle(String, byte[])}, for a jar in pieces. They are copied to direct memory, so that a large
         * jar needs no contiguous room in the heap.
         */
        @Provisional
        public Builder bundleInPieces(String bundleId, List<byte[]> pieces) {
            long bytes = pieces.stream().mapToLong(piece -> piece.length).sum();
            if (bytes > BundleArtifact.MAX_BYTES) {
                throw new IllegalArgumentException("bundle " + bundleId + " has more than 128 MiB");
            }
            ByteBuffer copy = ByteBuffer.allocateDirect((int) bytes);
            pieces.forEach(copy::put);
            return add(bundleId, copy.flip());
        }

        private Builder add(String bundleId, ByteBuffer copy) {
            BundleArtifact bundle = new BundleArtifact(bundleId, sha256(copy), copy.remaining());
            bundles.add(bundle);
            jars.put(bundle.sha256(), copy);
            return this;
        }

        /**
         * Builds the archive.
         *
         * @throws IllegalArgumentException if the ID is invalid, or the feature is too large
         */
        public FeatureArchive build() {
            return new FeatureArchive(new FeatureDefinition(id, json, bundles, ""), jars);
        }

        private static String sha256(ByteBuffer jar) {
            MessageDigest digest = Digests.sha256();
            digest.update(jar.duplicate());
            return HexFormat.of().formatHex(digest.digest());
        }
    }
}
