package org.consort.scheduler;

import org.consort.ErrorCode;

/** Why the scheduler rejected a request. Nothing has changed. */
public enum SchedulerError implements ErrorCode {
    /** There is no job with this id, or it was removed. */
    NO_SUCH_JOB,
    /** Another job has this id. */
    ID_TAKEN,
    /** Too many jobs are stored, or too few members have room for the input. Try again later. */
    FULL,
    /** The input is too large, is not a tar archive, or has a file that is not allowed. */
    INVALID_INPUT,
    /** The job has no such archive any more, or no running member has an intact copy. */
    NO_ARCHIVE,
    /** This member is not in {@code security.operators}. */
    NOT_ALLOWED
}
