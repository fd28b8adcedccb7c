package org.consort.scheduler.node;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TransactionContext;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.spi.MalformedException;

/**
 * The table with the {@link CheckpointRow} of each job. {@link JobTable} deletes a job's row when the job is cancelled,
 * or ends without an archive to keep. Thread-safe.
 */
final class CheckpointTable {

    static final String NAME = "scheduler.checkpoints";

    private final ExtendedDatabase database;
    private final SignatureRows signatures;

    CheckpointTable(ExtendedDatabase database, SignatureRows signatures) {
        this.signatures = signatures;
        this.database = database;
    }

    /**
     * Changes the row of a running job, and returns the new row. Returns empty, and changes nothing, if the attempt
     * with this token is no longer running.
     */
    CompletableFuture<Optional<CheckpointRow>> update(String id, long token, UnaryOperator<CheckpointRow> change) {
        return database.transact(session -> {
            if (!isRunning(session.get(JobTable.JOBS, Key.of(id)), token)) {
                return Optional.empty();
            }
            Set<Key> before = vouchers(read(session.get(NAME, Key.of(id))));
            CheckpointRow after = apply(session, id, change);
            after.committed().stream()
                    .limit(1)
                    .filter(newest -> !before.contains(AttemptRows.voucher(newest)))
                    .forEach(newest -> {
                        AttemptRows.vouch(session, newest);
                        signatures.sign(session, newest);
                    });
            before.removeAll(vouchers(after));
            // Keep the row with the input's digest. If the job's ID is submitted again, the digest tells
            // a retry from a different job.
            before.remove(AttemptRows.inputVoucher(id));
            before.forEach(dropped -> {
                session.delete(JobTable.SUBMISSIONS, dropped);
                session.delete(JobTable.SUBMISSIONS, SignatureRows.key(dropped));
            });
            return Optional.of(after);
        });
    }

    private static Set<Key> vouchers(CheckpointRow row) {
        return row.committed().stream().map(AttemptRows::voucher).collect(Collectors.toCollection(HashSet::new));
    }

    /** Changes the holders of an archive, if the archive is still in the job's row. */
    CompletableFuture<CheckpointRow> updateHolders(ArchiveId archive, UnaryOperator<Stream<String>> change) {
        return database.transact(session -> apply(session, archive.job(), row -> row.withHolders(archive, change)));
    }

    private static CheckpointRow apply(TransactionContext session, String id, UnaryOperator<CheckpointRow> change) {
        CheckpointRow before = read(session.get(NAME, Key.of(id)));
        CheckpointRow after = change.apply(before);
        if (!after.equals(before)) {
            session.put(NAME, Key.of(id), after.write());
        }
        return after;
    }

    /** Returns a job's row from this member's replica. Throws {@link MalformedException} if the row is invalid. */
    CheckpointRow known(String id) {
        return read(database.get(NAME, Key.of(id)));
    }

    /** Like {@link #known}, but returns an empty row if the stored row is invalid. */
    CheckpointRow knownOrEmpty(String id) {
        try {
            return known(id);
        } catch (MalformedException e) {
            return CheckpointRow.EMPTY;
        }
    }

    /** Returns true if a job has a row in this member's replica. */
    boolean has(String id) {
        return database.get(NAME, Key.of(id)).isPresent();
    }

    /** Returns the ids of the jobs that have a row in this member's replica. */
    List<String> ids() {
        try (DatabaseSnapshot reading = database.snapshot()) {
            return reading.scan(NAME, KeyRange.all(), Integer.MAX_VALUE).stream()
                    .map(row -> row.key().toString())
                    .toList();
        }
    }

    /**
     * Returns true if an archive is not among the job's committed archives, and can never be committed. A result of
     * true is correct no matter how far this member's replica lags.
     */
    boolean isGarbage(ArchiveId archive) {
        try (DatabaseSnapshot reading = database.snapshot()) {
            Key key = Key.of(archive.job());
            CheckpointRow row = read(reading.get(NAME, key));
            return reading.revision() >= archive.token()
                    && reading.get(JobTable.SUBMISSIONS, AttemptRows.upload(archive.job()))
                            .filter(upload -> upload.revision() == archive.token())
                            .isEmpty()
                    && row.committed().stream().noneMatch(each -> each.archive().equals(archive))
                    && (archive.sequence() < row.sequence()
                            || !mayCommit(reading.get(JobTable.JOBS, key), archive.token()));
        }
    }

    private static boolean mayCommit(Optional<Row> job, long token) {
        return isRunning(job, token)
                || job.filter(JobTable::awaitsReport)
                        .filter(row -> JobText.read(row).attempt().orElseThrow().token() == token)
                        .isPresent();
    }

    /**
     * Returns true if an archive that is {@linkplain #isGarbage garbage} may be a job's last checkpoint, whose commit
     * was lost when the group was bootstrapped again, restored or forced.
     */
    boolean isOrphaned(ArchiveId archive) {
        if (archive.token() >= database.tokenBase()) {
            return false;
        }
        CheckpointRow row = known(archive.job());
        return database.get(JobTable.JOBS, Key.of(archive.job()))
                .map(JobText::read)
                // Check that the archive belongs to this job, and not to an earlier job with the same id.
                .filter(job -> job.index() < archive.token()
                        || database.get(JobTable.SUBMISSIONS, AttemptRows.inputVoucher(job.id()))
                                .filter(input -> input.text().equals(archive.sha256()))
                                .isPresent())
                .filter(job ->
                        archive.sequence() < row.sequence() || job.state().isFinal() && row.equals(CheckpointRow.EMPTY))
                .isEmpty();
    }

    private static CheckpointRow read(Optional<Row> row) {
        return row.map(CheckpointRow::read).orElse(CheckpointRow.EMPTY);
    }

    private static boolean isRunning(Optional<Row> job, long token) {
        return job.map(JobText::read)
                .filter(found -> JobLifecycle.isRunning(found, token))
                .isPresent();
    }
}
