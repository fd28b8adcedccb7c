package org.consort.scheduler;

import org.consort.ErrorCode;

/** The reason why the scheduler rejected a request. A rejected request has had no effect. */
public enum SchedulerError implements ErrorCode {
    /** There is no job with this id, or it was removed. */
    NO_SUCH_JOB,
    /** Another job has this id. */
    ID_TAKEN,
    /** Too many jobs are stored, or too few members have room for the input. Try again later. */
    FULL,
    /** The input is too large, is not a tar archive, or has a file that is not allowed. */
    INVALID_INPUT,
    /** The job no longer has the requested archive, or no running member has an intact copy. */
    NO_ARCHIVE,
    /** The request is not allowed, because this member is not listed in {@code security.operators}. */
    NOT_ALLOWED
}
