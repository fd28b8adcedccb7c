package org.consort.deployer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.consort.feature.BundleArtifact;
import org.consort.feature.FeatureDefinition;
import org.osgi.framework.Bundle;

/**
 * The bundles and configurations that this member runs for a set of features. A plan exists only after the content of
 * the features has passed all checks.
 */
final class Plan {

    static final Plan EMPTY = new Plan(List.of());

    /** One feature's part of the plan. Its jars exclude the bundles that the container already provides. */
    private record Part(
            FeatureDefinition feature, List<BundleJar> jars, Map<String, Map<String, Object>> configurations) {}

    private final List<Part> parts;

    private Plan(List<Part> parts) {
        this.parts = parts;
    }

    /** Reads and validates the features, and returns their plan. Their jars must already be in the store. */
    static Plan of(
            List<FeatureDefinition> features,
            FeatureStore store,
            List<Bundle> container,
            Optional<JarSignatures> signatures)
            throws IOException {
        List<Part> parts = new ArrayList<>();
        for (FeatureDefinition feature : features) {
            List<BundleJar> jars = new ArrayList<>();
            for (BundleArtifact artifact : feature.bundles()) {
                BundleJar jar = BundleJar.read(artifact, store.jar(artifact));
                if (!jar.isProvidedBy(container)) {
                    if (signatures.isPresent()) {
                        signatures.get().verify(artifact.id(), jar.file());
                    }
                    jars.add(jar);
                }
            }
            parts.add(new Part(feature, jars, FeatureDocument.of(feature).configurations()));
        }
        Plan plan = new Plan(parts);
        plan.checkBundles();
        plan.checkConfigurations();
        return plan;
    }

    /** Returns the jars, in the order in which their bundles start. */
    Collection<BundleJar> jars() {
        return jars(part -> true).values();
    }

    /** Returns the properties of all configurations, by PID. */
    Map<String, Map<String, Object>> configurations() {
        Map<String, Map<String, Object>> all = new LinkedHashMap<>();
        parts.forEach(part -> all.putAll(part.configurations()));
        return all;
    }

    /** Returns the jars of the features that the other plan lacks, or has in another version. */
    Collection<BundleJar> changedSince(Plan other) {
        return jars(part ->
                        other.parts.stream().noneMatch(each -> each.feature().equals(part.feature())))
                .values();
    }

    /**
     * Returns the jars that belong only to features whose configurations differ in the other plan. Their bundles must
     * be restarted: Config Admin notifies running bundles asynchronously, so a health check could otherwise still see
     * the previous configuration.
     */
    Collection<BundleJar> reconfiguredSince(Plan other) {
        Predicate<Part> same = part -> other.parts.stream()
                .filter(each -> each.feature().name().equals(part.feature().name()))
                .allMatch(each -> hasSameConfigurations(part, each));
        Map<String, BundleJar> jars = jars(same.negate());
        jars.keySet().removeAll(jars(same).keySet());
        return jars.values();
    }

    private static boolean hasSameConfigurations(Part one, Part other) {
        return one.configurations().keySet().equals(other.configurations().keySet())
                && one.configurations().entrySet().stream()
                        .allMatch(each -> FeatureConfigurations.same(
                                each.getValue(), other.configurations().getOrDefault(each.getKey(), Map.of())));
    }

    private Map<String, BundleJar> jars(Predicate<Part> filter) {
        Map<String, BundleJar> byDigest = new LinkedHashMap<>();
        parts.stream()
                .filter(filter)
                .flatMap(part -> part.jars().stream())
                .forEach(jar -> byDigest.putIfAbsent(jar.artifact().sha256(), jar));
        return byDigest;
    }

    private void checkBundles() {
        Map<String, BundleJar> seen = new HashMap<>();
        for (BundleJar jar : jars()) {
            BundleJar other = seen.put(jar.name() + " " + jar.version(), jar);
            if (other != null) {
                throw new DeploymentException("the features contain two different jars of " + jar + ", as "
                        + other.artifact().id() + " and " + jar.artifact().id()
                        + ": use the same jar, or give one of them another version");
            }
        }
    }

    private void checkConfigurations() {
        Map<String, Part> owners = new HashMap<>();
        for (Part part : parts) {
            part.configurations().forEach((pid, values) -> {
                Part other = owners.put(pid, part);
                if (other != null
                        && !FeatureConfigurations.same(
                                values, other.configurations().getOrDefault(pid, Map.of()))) {
                    throw new DeploymentException("features " + other.feature().id() + " and "
                            + part.feature().id() + " set configuration " + pid
                            + " differently: keep it in only one of them");
                }
            });
        }
    }
}
