package org.consort.feature;

import org.consort.ErrorCode;

/** The reason why a change of features was rejected. A rejected change has had no effect, and is not in the history. */
public enum FeatureError implements ErrorCode {
    /** A feature of this name is installed already. */
    ALREADY_INSTALLED,
    /** No feature of this name is installed. */
    NOT_INSTALLED,
    /** Another deployment is in progress. Submit the change again when it has ended. */
    IN_PROGRESS,
    /** No member with an OSGi framework would run the feature. */
    NO_MEMBER_SELECTED,
    /**
     * The submitter is not in {@code security.operators}, or the group is unprotected and its configuration does not
     * allow deploying features.
     */
    NOT_ALLOWED,
    /** The group would have too many features, or its bundles would be too large. */
    LIMIT,
    /** A restore was rejected, because the group already has a newer revision of the features. */
    OUTDATED,
    /** The request could not be decoded. */
    MALFORMED
}
