package org.consort.internal.osgi;

import java.util.Comparator;
import java.util.Optional;
import org.consort.Health.Problem;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Version;

/**
 * A bundle that offers a model, a protocol, a transport, an extension or remote services. If several offer the same,
 * the node uses the highest version that works, and reports each one that has failed.
 *
 * @param name the bundle's symbolic name
 * @param id the bundle's ID
 */
public record Provider(String name, Version version, long id) {

    /**
     * The order in which providers are tried: the highest version first, and of equal versions the bundle that was
     * installed first. Unlike the order of service registration, it survives a restart.
     */
    public static final Comparator<Provider> PREFERENCE =
            Comparator.comparing(Provider::version).reversed().thenComparingLong(Provider::id);

    private static final String REMEDY = "Correct or uninstall the bundle, or restart it to try again";

    /**
     * Describes a bundle.
     *
     * @param bundle null outside a framework, or for a service that has just been unregistered
     */
    public static Provider of(@Nullable Bundle bundle) {
        return bundle == null
                ? new Provider("unknown", Version.emptyVersion, 0)
                : new Provider(String.valueOf(bundle.getSymbolicName()), bundle.getVersion(), bundle.getBundleId());
    }

    /**
     * Returns the problem that the node does not use what this bundle offers.
     *
     * @param what for example {@code model 'memory'}
     * @param instead the provider that is used in its place
     */
    public Problem rejected(String what, String why, Optional<Provider> instead) {
        return ProblemCode.BUNDLE_REJECTED.of(
                "bundle " + name,
                what + " of " + this + " is not used: " + why + ". "
                        + instead.map(other -> "The node uses " + other + " instead. ")
                                .orElse("")
                        + REMEDY);
    }

    /** Returns the reason if the problem is that this bundle was {@linkplain #rejected rejected}. */
    public Optional<String> rejectionIn(Problem problem) {
        String marker = " of " + this + " is not used: ";
        int at = problem.message().indexOf(marker);
        return at >= 0 && problem.code().equals(ProblemCode.BUNDLE_REJECTED.name())
                ? Optional.of(problem.message().substring(at + marker.length()).replace(". " + REMEDY, ""))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "bundle " + name + " " + version;
    }
}
