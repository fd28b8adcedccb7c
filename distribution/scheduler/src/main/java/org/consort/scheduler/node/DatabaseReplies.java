package org.consort.scheduler.node;

import org.consort.Reply;
import org.consort.database.DatabaseError;
import org.consort.scheduler.SchedulerException;
import org.consort.scheduler.SchedulerException.Reason;

/** Translates replies of the database for callers of the scheduler. */
final class DatabaseReplies {

    private DatabaseReplies() {}

    /**
     * Returns the value of a successful reply.
     *
     * @throws SchedulerException if the request was not carried out, or if that is unknown
     */
    static <T> T orThrow(Reply<T> reply) {
        if (reply instanceof Reply.Done<T> done) {
            return done.value();
        } else if (reply instanceof Reply.Unknown<T> unknown) {
            throw new SchedulerException(
                    Reason.UNKNOWN, "the request may have been executed; try again: " + unknown.detail());
        } else if (reply instanceof Reply.Rejected<T> no) {
            throw new SchedulerException(Reason.UNAVAILABLE, "the group is unavailable: " + no.detail());
        }
        if (reply instanceof Reply.Refused<T> no
                && reply.refusal().filter(DatabaseError.QUOTA::equals).isPresent()) {
            throw new SchedulerException(
                    Reason.FULL, "the group's database, which stores the jobs, is full: " + no.detail());
        }
        throw new SchedulerException(
                Reason.UNAVAILABLE, "the group's database rejected the request; try again: " + reply);
    }
}
