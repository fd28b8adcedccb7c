package org.consort.spi.feature;

import java.util.List;
import org.consort.MemberId;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Encodes and decodes a group's features for log entries, snapshots and files on disk. */
public final class FeatureCodec {

    /** The maximum encoded size of a feature's document. UTF-8 needs at most three bytes for a {@code char}. */
    private static final int JSON_BYTES = 3 * FeatureDefinition.MAX_JSON_CHARS;

    private FeatureCodec() {}

    /** Appends the features. */
    public static void write(ByteWriter out, FeatureSet set) {
        out.putLong(set.revision()).putList(set.features(), FeatureCodec::write);
    }

    /**
     * Reads the features.
     *
     * @throws MalformedException if they are invalid
     */
    public static FeatureSet read(ByteReader in) {
        try {
            return new FeatureSet(in.getCounter(), in.getList(FeatureSet.MAX_FEATURES, FeatureCodec::definition));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("invalid features: " + e.getMessage());
        }
    }

    private static void write(ByteWriter out, FeatureDefinition feature) {
        out.putText(feature.id()).putText(feature.json());
        out.putList(
                feature.bundles(),
                (to, bundle) -> to.putText(bundle.id()).putText(bundle.sha256()).putInt(bundle.sizeBytes()));
        out.putText(feature.where()).putText(feature.submitter());
    }

    private static FeatureDefinition definition(ByteReader in) {
        String id = in.getText();
        String json = in.getText(JSON_BYTES);
        List<BundleArtifact> bundles = in.getList(
                FeatureDefinition.MAX_BUNDLES,
                from -> new BundleArtifact(from.getText(), from.getText(), from.getInt()));
        return new FeatureDefinition(id, json, bundles, in.getText(), in.getText(MemberId.NAME_LIMIT));
    }
}
