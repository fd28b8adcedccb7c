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
 * <p>A deployment takes two decisions, and the log records both. First, every member stores and resolves the bundles.
 * Then the members start them, and check their health. If either step fails anywhere, all members return to the
 * previous version. A group runs one deployment at a time.
 *
 * <p>Only members with an OSGi framework take part. A member that is absent carries out the decision when it returns,
 * before it is {@linkplain #whyNotReady ready}. Get this object with {@code group.get(Features.class)}. No method
 * blocks. The queries show this member's replica, and are empty before the node has joined.
 */
@ProviderType
public interface Features {

    /** Submits a change without following its progress; see {@link #submit(FeatureChange, Consumer)}. */
    default CompletableFuture<Deployment> submit(FeatureChange change) {
        return submit(change, progress -> {});
    }

    /**
     * Submits a change. Bundles that the group lacks are sent through its log. After that, the deployment no longer
     * depends on this member. Cancelling the future does not stop the deployment.
     *
     * @param progress receives the deployment on the group's callback thread, each time that it has advanced
     * @return the deployment, when the members have carried out the decision. <b>The decision may be a rollback</b>, so
     *     check {@link Deployment#succeeded}. Fails with {@link org.consort.RejectedException} and a
     *     {@link FeatureError}, or with {@link org.consort.NotExecutedException}, if the deployment did not begin.
     *     Fails with {@link org.consort.OutcomeUnknownException} if this node leaves the group before the end; the
     *     {@link #history} of the other members then shows the decision
     */
    CompletableFuture<Deployment> submit(FeatureChange change, Consumer<Deployment> progress);

    /** The features that the group has decided to run. */
    FeatureSet installed();

    /** The deployment that is in progress, if any. */
    Optional<Deployment> current();

    /** The last 256 deployments that have ended, oldest first. Dry runs are not recorded. */
    List<Deployment> history();

    /**
     * The members that take part in deployments, oldest first. A joiner appears when it has tried to start the group's
     * features.
     */
    List<MemberStatus> members();

    /**
     * Explains why this node does not run the group's features, as a message for operators. Empty if it does. A node is
     * ready once it has started the features after joining, and stays ready during deployments. It is not ready while
     * it can't carry out a decision, and tries again every few seconds. A node without an OSGi framework is never
     * ready.
     */
    Optional<String> whyNotReady();
}
