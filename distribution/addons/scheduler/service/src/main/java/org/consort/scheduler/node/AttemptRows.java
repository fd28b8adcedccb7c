package org.consort.scheduler.node;

import static org.consort.scheduler.node.JobTable.SUBMISSIONS;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.View;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.scheduler.Job;
import org.consort.scheduler.node.CheckpointRow.Manifest;

/**
 * Records which member has started a job, and which member has written its files. Any member can rewrite the job's own
 * row, so these records rely on the writer, version and revisions of other rows, which no member can forge.
 *
 * <p>Each start of a job has one empty row. The submission creates the row for the first start. A member that starts
 * the job writes that row a second time, and creates the row for the next start in the same log entry. Any other write
 * breaks this chain, and the job then never starts again.
 */
final class AttemptRows {

    private static final byte[] EMPTY = {};

    /**
     * The value of a "stopped" row if the job was returned to the queue, so that the start did not use up an attempt.
     */
    private static final byte[] RETURNED = {1};

    private final ExtendedDatabase database;

    AttemptRows(ExtendedDatabase database) {
        this.database = database;
    }

    static void create(TransactionContext submission, String id) {
        submission.put(SUBMISSIONS, key(id, 1), EMPTY);
    }

    /**
     * Adds the writes that record a start or a stop to the transaction of a state transition. Used for jobs that may
     * start again.
     */
    void record(Transaction.Builder transition, VersionedJob was, Job next) {
        int starts = starts(next.id());
        if (next.state() == Job.State.RUNNING) {
            transition
                    .put(SUBMISSIONS, key(next.id(), starts + 1), EMPTY)
                    .put(SUBMISSIONS, key(next.id(), starts + 2), EMPTY);
        } else if (row(key(next.id(), starts))
                .filter(start -> start.revision()
                        == was.job().attempt().map(Job.Attempt::token).orElse(0L))
                .isPresent()) {
            boolean isReturned = next.attempt().filter(Job.Attempt::returned).isPresent();
            transition.put(SUBMISSIONS, stopped(key(next.id(), starts)), isReturned ? RETURNED : EMPTY);
        }
    }

    private int starts(String id) {
        int starts = 0;
        while (row(key(id, starts + 2)).isPresent()) {
            starts++;
        }
        return starts;
    }

    /**
     * Returns true if a job has an attempt left, and each earlier start has ended because its member has stopped it or
     * has left the group. Only the member that made a start, or an operator, can declare that the start did not use up
     * an attempt.
     */
    boolean allowStart(Job job, View view, Predicate<String> isOperator) {
        long previous = row(Key.of(job.id())).map(Row::revision).orElse(0L);
        int starts = starts(job.id());
        int used = 0;
        for (int number = 1; number <= starts; number++) {
            Row start = row(key(job.id(), number)).orElse(null);
            if (start == null || start.createRevision() != previous || start.version() != 2) {
                return false;
            }
            MemberId starter = start.writer().orElseThrow();
            Optional<Row> stop = row(stopped(start.key())).filter(row -> row.revision() > start.revision());
            Optional<String> witness = stop.flatMap(Row::writer).map(MemberId::name);
            boolean isOwn = witness.equals(Optional.of(starter.name()));
            if (!isOwn && !JobLifecycle.hasLeft(starter, start.revision() - database.tokenBase(), view)) {
                return false;
            }
            boolean isReturned = (isOwn || witness.filter(isOperator).isPresent())
                    && stop.orElseThrow().value().hasRemaining();
            used += isReturned ? 0 : 1;
            previous = start.revision();
        }
        return JobLifecycle.mayStartAgain(job)
                && used < job.spec().attempts()
                && row(key(job.id(), starts + 1))
                        .filter(next -> next.version() == 1)
                        .map(Row::revision)
                        .equals(Optional.of(previous));
    }

    /**
     * Returns the key of an archive's voucher row. The row's writer is the member that made the archive, and its value
     * is the archive's digest.
     */
    static Key voucher(Manifest archive) {
        return archive.kind() == Job.Archive.Kind.INPUT
                ? inputVoucher(archive.archive().job())
                : Key.of(prefix(archive.archive().job()) + "checkpoint/"
                        + archive.archive().sequence());
    }

    static Key inputVoucher(String id) {
        return Key.of(prefix(id) + "input");
    }

    static void vouch(TransactionContext session, Manifest archive) {
        session.put(SUBMISSIONS, voucher(archive), digest(archive));
    }

    static byte[] digest(Manifest archive) {
        return archive.archive().sha256().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the member that made the archive with exactly this digest, as recorded in the log. */
    Optional<MemberId> author(Manifest archive) {
        return row(voucher(archive))
                .filter(row -> row.text().equals(archive.archive().sha256()))
                .flatMap(Row::writer);
    }

    /**
     * Returns the key of the row that exists while a job's input is being copied. The row's revision is the token of
     * the input archive.
     */
    static Key upload(String id) {
        return Key.of(prefix(id) + "upload");
    }

    private Optional<Row> row(Key key) {
        return database.get(SUBMISSIONS, key);
    }

    /** Returns the key prefix of a job's rows. The prefix is unambiguous, because a job id contains no slash. */
    static String prefix(String id) {
        return id + "/";
    }

    private static Key key(String id, int number) {
        return Key.of(prefix(id) + number);
    }

    private static Key stopped(Key start) {
        return Key.of(start + "/stopped");
    }
}
