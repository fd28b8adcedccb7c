package org.consort.deployer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.consort.feature.BundleArtifact;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/**
 * A stored jar, with the relevant headers of its manifest.
 *
 * @param name the bundle's symbolic name
 * @param runsCode whether the bundle has an activator or components
 */
record BundleJar(BundleArtifact artifact, Path file, String name, Version version, boolean runsCode) {

    private static final String CONSORT = "consort-";
    private static final String COMPONENTS = "Service-Component";

    /** Reads the jar's manifest, and rejects a jar that cannot be used as a bundle of a feature. */
    static BundleJar read(BundleArtifact artifact, Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Attributes headers = Objects.requireNonNullElse(jar.getManifest(), new Manifest())
                    .getMainAttributes();
            String name = headers.getValue(Constants.BUNDLE_SYMBOLICNAME);
            String host = Objects.requireNonNullElse(headers.getValue(Constants.FRAGMENT_HOST), "");
            if (name == null) {
                throw new DeploymentException(artifact.id()
                        + " is not an OSGi bundle, because it has no Bundle-SymbolicName: build or wrap it with bnd");
            } else if (host.matches("\\s*\"?(system\\.bundle|org\\.apache\\.felix\\.framework)\"?\\s*(;.*)?")) {
                // Felix attaches a framework extension as soon as it is installed, and only a restart removes it.
                throw new DeploymentException("bundle " + artifact.id()
                        + " extends the framework, which a feature can't do: put it into deploy/ at each node");
            }
            return new BundleJar(
                    artifact,
                    file,
                    name.split(";", 2)[0].replace('"', ' ').strip(),
                    Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION)),
                    headers.getValue(Constants.BUNDLE_ACTIVATOR) != null || headers.getValue(COMPONENTS) != null);
        } catch (IOException | IllegalArgumentException e) {
            throw new DeploymentException("bundle " + artifact.id() + " is not a valid jar", e);
        }
    }

    /**
     * Returns true if the container already has a bundle with the same name and version, in which case the container's
     * copy is used. Throws if this jar conflicts with one of the container's bundles.
     */
    boolean isProvidedBy(List<Bundle> container) {
        boolean provided = false;
        for (Bundle bundle : container) {
            if (name.equals(bundle.getSymbolicName())) {
                checkAgainst(bundle);
                provided |= version.equals(bundle.getVersion());
            }
        }
        return provided;
    }

    private void checkAgainst(Bundle bundle) {
        Dictionary<String, String> headers = bundle.getHeaders("");
        boolean isFramework = bundle.getBundleId() == Constants.SYSTEM_BUNDLE_ID;
        if (!isFramework && !bundle.getLocation().startsWith("reference:")) {
            throw new DeploymentException(this + " is already installed at this node, from " + bundle.getLocation()
                    + ": delete it from deploy/, or remove it from the feature");
        } else if (name.startsWith(CONSORT)) {
            throw new DeploymentException(
                    this + " is part of Consort, which a feature can't replace: remove it from the"
                            + " feature. To update it, put it into deploy/ at each node, or run 'consort upgrade'");
        }
        boolean isLibrary = !runsCode
                && !isFramework
                && headers.get(Constants.BUNDLE_ACTIVATOR) == null
                && headers.get(COMPONENTS) == null;
        if (!isLibrary && !version.equals(bundle.getVersion())) {
            throw new DeploymentException(this + " can't run beside the container's version " + bundle.getVersion()
                    + ", because it has an activator or components: remove it from the feature");
        }
    }

    @Override
    public String toString() {
        return "bundle " + name + " " + version;
    }
}
