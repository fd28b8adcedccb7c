package org.consort.spi.feature;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the features of one group in a node's OSGi framework, and stores them on the node's disk. The name comes from
 * the OSGi Feature Launcher Service Specification (Compendium 8.1, chapter 160), whose runtime does the same for a
 * framework without a group.
 *
 * <p>Methods are called on the group's thread, and must not block. The runtime executes the calls one at a time, in
 * order. Each call describes the complete state to reach, and must work from any state: after a crash, a failure or a
 * cancelled call, and when it is repeated. Each future completes within the task's timeout and a few seconds, even if a
 * bundle blocks. The message of its exception is shown to operators. The model cancels a future when the group no
 * longer needs the result; the runtime should then stop working on it.
 */
public interface FeatureRuntime {

    /**
     * Reads the features that {@link #commit} has stored, if their revision is greater than the given revision.
     *
     * @return a future that fails if the stored features are newer but cannot be read
     */
    CompletableFuture<Optional<StoredFeatures>> storedAfter(long revision);

    /**
     * Stores and verifies the jars of all features. Installs the bundles that this member would run, and checks that
     * they resolve together. Does not change the running bundles and configurations. After this call, {@link #commit}
     * should need no more disk space.
     *
     * @return the number of replicated services that the change affects and whose primary is at this member. Members
     *     with a lower number are updated first
     */
    CompletableFuture<Integer> prepare(FeatureTask task);

    /**
     * Runs exactly the task's bundles and configurations, and waits until the changed features are healthy. Keeps the
     * previous version, so that {@link #commit} can return to it. A node that restarts after this call still has the
     * previous version on disk.
     */
    CompletableFuture<Void> start(FeatureTask task);

    /**
     * Applies the group's decision: stores the task's features durably, runs exactly their bundles and configurations,
     * and deletes everything else. A rollback calls this method with the previous features, and a joining node calls it
     * with the group's features. Completes when the bundles are active and their replicated services are ready. Health
     * checks are not run.
     */
    CompletableFuture<Void> commit(FeatureTask task);
}
