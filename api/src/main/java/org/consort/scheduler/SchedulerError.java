package org.consort.scheduler;

import org.consort.ErrorCode;

/** Why the scheduler rejected a request. Nothing has changed. */
public enum SchedulerError implements ErrorCode {
    /** There is no job with this id, or it was removed. */
    NO_SUCH_JOB,
    /** Another job has this id. */
    ID_TAKEN,
    /** Too many jobs are stored. Try again later. */
    FULL,
    /** This member is not in {@code security.operators}. */
    NOT_ALLOWED
}
