package org.consort.feature;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consort.Member;

/**
 * All features of a group.
 *
 * @param revision a number that grows with each committed deployment. After the group is bootstrapped or forced, the
 *     revision continues from the time of that event in milliseconds, so the greatest revision on any disk is always
 *     the latest
 * @param features the features, sorted by name
 */
public record FeatureSet(long revision, List<FeatureDefinition> features) {

    /** The maximum number of features in a group. */
    public static final int MAX_FEATURES = 128;

    /** The features of a group that has never had any. */
    public static final FeatureSet EMPTY = new FeatureSet(0, List.of());

    /**
     * Copies and sorts the list.
     *
     * @throws IllegalArgumentException if two features have the same name
     */
    public FeatureSet {
        features = features.stream()
                .sorted(Comparator.comparing(FeatureDefinition::name))
                .toList();
        if (features.stream().map(FeatureDefinition::name).distinct().count() < features.size()) {
            throw new IllegalArgumentException("two features have the same name: " + features);
        }
    }

    /** Returns the feature with this name, if there is one. */
    public Optional<FeatureDefinition> get(String name) {
        return features.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** Returns the features that the given member is selected to run. */
    public List<FeatureDefinition> runBy(Member member) {
        return features.stream().filter(each -> each.selects(member)).toList();
    }

    /** Returns the bundles of all features. A bundle that several features contain appears several times. */
    public List<BundleArtifact> bundles() {
        return features.stream().flatMap(each -> each.bundles().stream()).toList();
    }
}
