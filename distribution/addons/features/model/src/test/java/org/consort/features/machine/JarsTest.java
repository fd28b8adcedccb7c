package org.consort.features.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JarsTest {

    /**
     * Any member can propose such a set of features, and all members then count its missing chunks on the group's
     * thread, so counting must be fast.
     */
    @Test
    @Tag("full")
    void missing_chunks_of_a_jar_that_is_listed_many_times_are_counted_once_and_quickly() {
        List<BundleArtifact> bundles = Collections.nCopies(
                FeatureDefinition.MAX_BUNDLES, new BundleArtifact("g:b:1", "a".repeat(64), BundleArtifact.MAX_BYTES));
        FeatureSet features = new FeatureSet(
                1,
                IntStream.range(0, FeatureSet.MAX_FEATURES)
                        .mapToObj(index -> new FeatureDefinition("g:f" + index + ":1", "{}", bundles, ""))
                        .toList());

        long chunks = assertTimeout(
                Duration.ofSeconds(2), () -> Jars.EMPTY.missing(features).count());
        assertEquals(BundleArtifact.MAX_BYTES / Jars.CHUNK_BYTES, chunks);
    }
}
