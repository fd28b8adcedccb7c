package org.consort.scheduler.node;

import java.util.Set;
import org.consort.ConsortException;
import org.consort.ErrorCode;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.scheduler.SchedulerError;

/** Translates database failures into the exceptions that the scheduler's callers receive. */
final class DatabaseOutcomes {

    /** The database errors that are permanent, so that a retry would fail in the same way. */
    private static final Set<ErrorCode> PERMANENT =
            Set.of(DatabaseError.BODY_FAILED, DatabaseError.LIMIT, DatabaseError.MALFORMED);

    private DatabaseOutcomes() {}

    /**
     * Returns the result of a request to the database.
     *
     * @throws ConsortException if the request was not executed, or if its outcome is unknown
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
        if (PERMANENT.contains(rejected.errorCode())) {
            throw new NotExecutedException(
                    Outcome.Reason.REFUSED,
                    "the group's database rejected the request: " + rejected.detail(),
                    rejected.exception());
        }
        throw new NotExecutedException(
                Outcome.Reason.BUSY,
                "the group's database rejected the request; try again: " + rejected,
                rejected.exception());
    }
}
