package org.consort.collectives;

import org.consort.ErrorCode;

/** Why an operation of a {@link Communicator}, or a request to join one, was rejected. */
public enum CollectiveError implements ErrorCode {
    /** A member has crashed, has left the view, or has closed the communicator. */
    MEMBER_FAILED,
    /**
     * A member has revoked the communicator, has given up waiting, or could not send its data, for example over a
     * broken link.
     */
    REVOKED,
    /**
     * The members have called different operations, or have passed arguments that do not agree. This is a bug of the
     * application.
     */
    MISMATCH,
    /** The communicator has failed, and its mode is {@link FailureMode#ABORT}. */
    ABORTED,
    /** The communicator has already started without this member, and its failure mode does not allow spares. */
    ALREADY_STARTED,
    /**
     * This member was a spare and is no longer needed, because all members with a rank have closed the communicator or
     * have failed.
     */
    ENDED,
    /** The group has 1,024 communicators already. */
    TOO_MANY
}
