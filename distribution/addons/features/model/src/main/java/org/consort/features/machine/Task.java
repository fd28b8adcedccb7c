package org.consort.features.machine;

/**
 * A call that a member must make to its runtime.
 *
 * @param round the {@linkplain Rollout#round round} that waits for the result, or {@link #NO_ROUND}
 * @param revision the revision of the features that the call is about
 */
record Task(Operation operation, long round, long revision) {

    /**
     * The round of a task that a member executes outside any deployment, to catch up with the group's features. No log
     * entry has this index.
     */
    static final long NO_ROUND = 0;

    /** The method of {@link org.consort.spi.feature.FeatureRuntime} that a task calls. */
    enum Operation {
        PREPARE,
        START,
        COMMIT
    }
}
