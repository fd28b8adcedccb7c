package org.consort.feature;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Installs, updates and removes OSGi features at all members of a group, or at none.
 *
 * <pre>{@code
 * FeatureArchive shop = reader.read(Path.of("shop.json"), List.of(), System.out::println);
 * Deployment result = group.get(Features.class).submit(FeatureChange.install(shop)).join();
 * }</pre>
 *
 * <p>A deployment has two steps, and the log records the group's decision after each. First, every member stores and
 * resolves the bundles. Then the members start them, and check their health. If either step fails anywhere, all members
 * return to the previous version. A group runs one deployment at a time.
 *
 * <p>Only members with an OSGi framework take part. A member that is absent applies the decision when it rejoins,
 * before it is {@linkplain #whyNotReady ready}. Get this object with {@code group.get(Features.class)}. No method
 * blocks. The queries read this member's replica, and return empty results before the node has joined.
 */
@ProviderType
public interface Features {

    /** Submits a change without following its progress; see {@link #submit(FeatureChange, Consumer)}. */
    default CompletableFuture<Deployment> submit(FeatureChange change) {
        return submit(change, progress -> {});
    }

    /**
     * Submits a change. Bundles that the group lacks are sent through its log. Once they are sent, the deployment no
     * longer depends on this member. Cancelling the future does not stop the deployment.
     *
     * @param progress receives the deployment on the group's callback thread, each time the deployment makes progress
     * @return the deployment, when the members have carried out the decision. <b>The decision may be a rollback</b>, so
     *     check {@link Deployment#succeeded}. Fails with {@link org.consort.RejectedException} and a
     *     {@link FeatureError}, or with {@link org.consort.NotExecutedException}, if the deployment did not begin.
     *     Fails with {@link org.consort.OutcomeUnknownException} if this node leaves the group before the end; the
     *     {@link #history} of the other members then shows the decision
     */
    CompletableFuture<Deployment> submit(FeatureChange change, Consumer<Deployment> progress);

    /** Returns the features that the group has decided to run. */
    FeatureSet installed();

    /** Returns the deployment that is in progress, if any. */
    Optional<Deployment> current();

    /** Returns the last 256 deployments that have ended, oldest first. Dry runs are not recorded. */
    List<Deployment> history();

    /**
     * Returns the members that take part in deployments, oldest first. A joining member is listed once it has tried to
     * start the group's features.
     */
    List<MemberStatus> members();

    /**
     * Returns a message for operators that explains why this node does not run the group's features, or an empty result
     * if it runs them. A node is ready once it has started the features after joining, and stays ready during
     * deployments. It is not ready while it cannot apply a commit or rollback, which it retries every few seconds. A
     * node without an OSGi framework is never ready.
     */
    Optional<String> whyNotReady();
}
