package org.consort.spi.feature;

import org.consort.Registration;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The interface through which a node's OSGi framework connects to {@link org.consort.feature.Features}. The same object
 * implements both interfaces.
 */
@ProviderType
public interface FeatureBackend {

    /**
     * Makes this member take part in deployments, until the registration is closed. The runtime stays attached when the
     * node rejoins. It may be attached before the node has joined, and is first called when the node is in the group's
     * view. This method may be called from any thread.
     *
     * @throws IllegalStateException if another runtime is attached
     */
    Registration attach(FeatureRuntime runtime);
}
