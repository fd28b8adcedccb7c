package org.consort.spi.feature;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import org.consort.feature.FeatureSet;

/**
 * The features on a node's disk.
 *
 * @param features the features, as they were last committed
 * @param jars the verified jars of all their bundles, by SHA-256; the buffers must not change afterwards
 * @param time when the features were read from disk; the deployment history shows this time
 */
public record StoredFeatures(FeatureSet features, Map<String, ByteBuffer> jars, Instant time) {

    /** Copies the map. */
    public StoredFeatures {
        jars = Map.copyOf(jars);
    }
}
