package org.consort.scheduler.node;

import static org.consort.scheduler.node.JobTable.SUBMISSIONS;

import java.util.Optional;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.scheduler.Job;

/**
 * Records who has started a job. Any member can rewrite the job's own row, but none can forge the writer, version or revisions of a row.
 *
 * <p>Each attempt has an empty row. The submission creates the first. A member that starts an attempt writes its row a second time, and creates
 * the next one in the same entry. Any other write breaks this chain, and the job does not start again.
 */
final class AttemptRows {

    private static final byte[] EMPTY = {};

    private final Database database;

    AttemptRows(Database database) {
        this.database = database;
    }

    static void create(TransactionContext submission, String id) {
        submission.put(SUBMISSIONS, key(id, 1), EMPTY);
    }

    /** Adds the writes for a transition of a job that may start again. */
    void record(Transaction.Builder transition, VersionedJob was, Job next) {
        int number = JobLifecycle.starts(next);
        Key attempt = key(next.id(), number);
        if (next.state() == Job.State.RUNNING) {
            transition.put(SUBMISSIONS, attempt, EMPTY).put(SUBMISSIONS, key(next.id(), number + 1), EMPTY);
        } else if (row(attempt)
                .filter(start -> start.revision() == was.revision())
                .isPresent()) {
            transition.put(SUBMISSIONS, stopped(attempt), EMPTY);
        }
    }

    /** Whether a job has an attempt left, and the members of all earlier ones have left the group or stopped them. */
    boolean allowStart(Job job, View view) {
        long previous = row(Key.of(job.id())).map(Row::revision).orElse(0L);
        int starts = JobLifecycle.starts(job);
        for (int number = 1; number <= starts; number++) {
            Row start = row(key(job.id(), number)).orElse(null);
            if (start == null || start.createRevision() != previous || start.version() != 2 || !isOver(start, view)) {
                return false;
            }
            previous = start.revision();
        }
        return JobLifecycle.mayStartAgain(job)
                && row(key(job.id(), starts + 1)).map(Row::revision).equals(Optional.of(previous));
    }

    private boolean isOver(Row start, View view) {
        return JobLifecycle.hasLeft(start.writer().orElseThrow(), start.revision() - database.tokenBase(), view)
                || row(stopped(start.key()))
                        .filter(stop -> stop.revision() > start.revision()
                                && stop.writer().equals(start.writer()))
                        .isPresent();
    }

    private Optional<Row> row(Key key) {
        return database.get(SUBMISSIONS, key);
    }

    /** The prefix of a job's rows. An id has no slash. */
    static String prefix(String id) {
        return id + "/";
    }

    private static Key key(String id, int number) {
        return Key.of(prefix(id) + number);
    }

    private static Key stopped(Key attempt) {
        return Key.of(attempt + "/stopped");
    }
}
