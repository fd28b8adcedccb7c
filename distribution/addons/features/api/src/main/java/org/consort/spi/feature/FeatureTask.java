package org.consort.spi.feature;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;

/**
 * The state that a {@link FeatureRuntime} must reach.
 *
 * @param all the group's features; every member stores all of them, because any member may bootstrap the group again
 * @param selected the features that this member runs
 * @param jars the jars of all features
 * @param timeout how long the call may take, from when the runtime begins to execute it
 */
public record FeatureTask(FeatureSet all, List<FeatureDefinition> selected, JarSource jars, Duration timeout) {

    /** Provides the jars of bundles. May be called from any thread. */
    @FunctionalInterface
    public interface JarSource {

        /** Opens a jar. Its bytes came from another member, and the caller must verify their digest. */
        InputStream open(BundleArtifact bundle) throws IOException;
    }

    /** Copies the list. */
    public FeatureTask {
        selected = List.copyOf(selected);
    }
}
