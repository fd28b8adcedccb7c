package org.consort.deployer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.namespace.HostNamespace;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.resource.Capability;
import org.osgi.resource.Requirement;
import org.osgi.resource.Resource;
import org.osgi.resource.Wiring;
import org.osgi.service.resolver.HostedCapability;
import org.osgi.service.resolver.ResolutionException;
import org.osgi.service.resolver.ResolveContext;
import org.osgi.service.resolver.Resolver;

/**
 * Checks that a group's bundles would resolve, without changing the framework. It treats all of the group's bundles as
 * unresolved, so it also detects a running bundle that depends on a bundle that is being removed. It offers the
 * resolver the same providers that {@link FeatureHooks} will offer later.
 */
final class TrialResolution extends ResolveContext {

    private static final int MAX_REPORTED = 20;
    private static final Pattern RANGE =
            Pattern.compile("\\(!\\((?:bundle-)?version(>=|<=)([^)]+)\\)\\)|\\((?:bundle-)?version(>=|<=)([^)]+)\\)");

    private final List<BundleRevision> target;
    private final List<BundleCapability> capabilities = new ArrayList<>();
    private final Map<Resource, Wiring> wirings = new HashMap<>();

    TrialResolution(List<Bundle> container, List<Bundle> bundles) {
        this.target =
                bundles.stream().map(each -> each.adapt(BundleRevision.class)).toList();
        for (Bundle bundle : container) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            if (wiring != null) {
                wirings.put(wiring.getRevision(), wiring);
                capabilities.addAll(wiring.getCapabilities(null));
            } else if (revision != null) {
                capabilities.addAll(revision.getDeclaredCapabilities(null));
            }
        }
        target.forEach(revision -> capabilities.addAll(revision.getDeclaredCapabilities(null)));
    }

    /** Throws unless the bundles resolve. The message lists everything that is missing. */
    void check(Resolver resolver) {
        List<String> missing = target.stream()
                .flatMap(revision -> revision.getDeclaredRequirements(null).stream())
                .filter(each -> isMandatory(each) && findProviders(each).isEmpty())
                .map(each -> BundleCalls.name(each.getRevision().getBundle()) + " needs " + describe(each))
                .toList();
        if (!missing.isEmpty()) {
            int shown = Math.min(missing.size(), MAX_REPORTED);
            throw new DeploymentException(String.join("; ", missing.subList(0, shown))
                    + (shown < missing.size() ? "; and " + (missing.size() - shown) + " more" : "")
                    + ". A feature or the container must provide what is missing");
        }
        try {
            resolver.resolve(this);
        } catch (ResolutionException e) {
            throw new DeploymentException("the bundles can't be resolved together: "
                    + String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
        }
    }

    @Override
    public Collection<Resource> getMandatoryResources() {
        return new ArrayList<>(target);
    }

    @Override
    public List<Capability> findProviders(Requirement requirement) {
        BundleRequirement wanted = (BundleRequirement) requirement;
        boolean ofFeature = FeatureHooks.isFeature(wanted.getRevision().getBundle());
        return capabilities.stream()
                .filter(each -> each.getNamespace().equals(wanted.getNamespace()) && wanted.matches(each))
                .filter(each -> isEffective(each.getDirectives()) && !FeatureHooks.attachesToContainer(wanted, each))
                .filter(each ->
                        ofFeature || !FeatureHooks.isFeature(each.getRevision().getBundle()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    public int insertHostedCapability(List<Capability> providers, HostedCapability hosted) {
        providers.add(hosted);
        return providers.size() - 1;
    }

    @Override
    public boolean isEffective(Requirement requirement) {
        return isEffective(requirement.getDirectives());
    }

    @Override
    public Map<Resource, Wiring> getWirings() {
        return wirings;
    }

    private static boolean isEffective(Map<String, String> directives) {
        return directives
                .getOrDefault(Constants.EFFECTIVE_DIRECTIVE, Constants.EFFECTIVE_RESOLVE)
                .equals(Constants.EFFECTIVE_RESOLVE);
    }

    private boolean isMandatory(Requirement requirement) {
        String resolution = requirement
                .getDirectives()
                .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY);
        return isEffective(requirement) && resolution.equals(Constants.RESOLUTION_MANDATORY);
    }

    private String describe(Requirement requirement) {
        String namespace = requirement.getNamespace();
        String filter = requirement.getDirectives().getOrDefault(Constants.FILTER_DIRECTIVE, "");
        Matcher name = Pattern.compile("\\(" + Pattern.quote(namespace) + "=([^)]+)\\)")
                .matcher(filter);
        if (!namespace.startsWith("osgi.wiring.") || !name.find()) {
            return "the capability " + namespace + " " + filter;
        } else if (namespace.equals(HostNamespace.HOST_NAMESPACE)) {
            return "the host " + name.group(1) + range(filter) + ", which must be a bundle of a feature";
        }
        boolean isPackage = namespace.equals(PackageNamespace.PACKAGE_NAMESPACE);
        String versions = capabilities.stream()
                .map(Capability::getAttributes)
                .filter(attributes -> name.group(1).equals(attributes.get(namespace)))
                .map(attributes -> String.valueOf(
                        attributes.get(isPackage ? Constants.VERSION_ATTRIBUTE : Constants.BUNDLE_VERSION_ATTRIBUTE)))
                .distinct()
                .collect(Collectors.joining(", "));
        return (isPackage ? "package " : "bundle ")
                + name.group(1)
                + range(filter)
                + (versions.isEmpty() ? ", which no bundle provides" : ", but the available versions are " + versions);
    }

    private static String range(String filter) {
        String bounds = RANGE.matcher(filter)
                .results()
                .map(bound -> bound.group(1) == null
                        ? bound.group(3) + " " + bound.group(4)
                        : (bound.group(1).equals(">=") ? "< " : "> ") + bound.group(2))
                .collect(Collectors.joining(" and "));
        return bounds.isEmpty() || bounds.equals(">= 0.0.0") ? "" : " of version " + bounds;
    }
}
