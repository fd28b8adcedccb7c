package org.consort.config;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The versions that the group has of its configurations. All operations are linearizable. */
interface History {

    /** The number of versions that the group keeps of each configuration. */
    int KEPT_VERSIONS = 32;

    /**
     * Reads the latest version of some configurations, and their earlier versions after a revision, in the group's
     * order.
     */
    CompletableFuture<List<Version>> read(Predicate<String> pids, ToLongFunction<String> afterRevision);

    /**
     * Adds a version to a configuration, unless the function returns none. Completes with the added version.
     *
     * @param next gets the latest version, and may be called several times. If it throws an
     *     {@link IllegalArgumentException}, that is the cause of the future's {@link org.consort.RejectedException}
     */
    CompletableFuture<Optional<Version>> append(String pid, Function<Optional<Version>, Optional<Version>> next);

    /** True if this node accepts versions from a member. */
    boolean accepts(String member);
}
