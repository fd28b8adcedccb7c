package org.consort.features.simulation;

/** Bugs that are planted around the features model. Each names the property that must catch it. */
enum FeaturesFlaw {
    NONE(""),
    /** The runtime runs features that do not select its member. */
    IGNORES_WHERE("Readiness"),
    /** The runtime reports that bundles resolve when they don't. */
    HIDES_FAILED_PREPARE("AllOrNone"),
    /** The runtime reports that an unhealthy version is healthy. */
    HIDES_FAILED_START("AllOrNone"),
    /** The runtime does not find the features on its disk. */
    FORGETS_STORED_FEATURES("Durability"),
    /** The runtime answers a commit before it has carried it out. */
    COMMITS_LATE("Readiness"),
    /** The runtime answers a start before it has carried it out. */
    STARTS_LATE("Rolling"),
    /** The runtime reports few primaries when it has many. */
    MISCOUNTS_PRIMARIES("Rolling"),
    /** Each chunk is submitted twice. */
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
