package org.consort.features.simulation;

/**
 * Bugs that are deliberately injected around the features model to test the checker. Each bug names the property whose
 * check must detect it.
 */
enum FeaturesFlaw {
    NONE(""),
    /** The runtime runs features that do not select its member. */
    IGNORES_WHERE("Readiness"),
    /** The runtime reports that bundles resolve when they do not. */
    HIDES_FAILED_PREPARE("AllOrNone"),
    /** The runtime reports that an unhealthy version is healthy. */
    HIDES_FAILED_START("AllOrNone"),
    /** The runtime does not find the features on its disk. */
    FORGETS_STORED_FEATURES("Durability"),
    /** The runtime reports a commit as complete before it has executed it. */
    COMMITS_LATE("Readiness"),
    /** The runtime reports a start as complete before it has executed it. */
    STARTS_LATE("Rolling"),
    /**
     * The runtime misreports the number of services for which its member is the primary: few when there are many, and
     * vice versa.
     */
    MISCOUNTS_PRIMARIES("Rolling"),
    /** Each chunk of a jar is submitted to the log twice. */
    REPEATS_CHUNKS("JarsOnce"),
    /** The model's timers never expire. */
    LOSES_TIMERS("Termination"),
    /** A joiner ignores the snapshot. */
    DROPS_SNAPSHOTS("Agreement");

    final String property;

    FeaturesFlaw(String property) {
        this.property = property;
    }
}
