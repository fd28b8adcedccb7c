package org.consort.scheduler.node;

import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.scheduler.SchedulerError;

/** Translates failures of the database for callers of the scheduler. */
final class DatabaseOutcomes {

    private DatabaseOutcomes() {}

    /**
     * Returns the result of a request to the database.
     *
     * @throws ConsortException if the request was not carried out, or if that is unknown
     */
    static <T> T orThrow(Outcome<T> outcome) {
        if (!(outcome instanceof Outcome.Rejected<T> rejected)) {
            return outcome.orThrow();
        }
        if (rejected.cause().orElse(null) instanceof RejectedException own
                && own.errorCode() instanceof SchedulerError) {
            throw own;
        }
        if (rejected.isRejected(DatabaseError.QUOTA)) {
            throw new RejectedException(
                    SchedulerError.FULL, "the group's database, which stores the jobs, is full: " + rejected.detail());
        }
        throw new NotExecutedException(
                Outcome.Reason.BUSY,
                "the group's database rejected the request; try again: " + rejected,
                rejected.exception());
    }
}
