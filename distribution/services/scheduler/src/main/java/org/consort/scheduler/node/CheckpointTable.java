package org.consort.scheduler.node;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TransactionContext;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.spi.MalformedException;

/** The {@link CheckpointRow} of each job. {@link JobTable} deletes it when the job succeeds, is cancelled, or is forgotten. Thread-safe. */
final class CheckpointTable {

    static final String NAME = "scheduler.checkpoints";

    private final Database database;

    CheckpointTable(Database database) {
        this.database = database;
    }

    /** Changes the row of a running job, and returns it. Returns empty, and changes nothing, if this attempt is over. */
    CompletableFuture<Optional<CheckpointRow>> update(String id, long token, UnaryOperator<CheckpointRow> change) {
        return database.transact(session -> isRunning(session.get(JobTable.JOBS, Key.of(id)), token)
                ? Optional.of(apply(session, id, change))
                : Optional.empty());
    }

    /** Changes the holders of a checkpoint, if it is still kept. */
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

    /** A job's row in this member's replica. Throws {@link MalformedException} if it is invalid. */
    CheckpointRow known(String id) {
        return read(database.get(NAME, Key.of(id)));
    }

    /** The jobs that have a row in this member's replica. */
    List<String> ids() {
        try (DatabaseSnapshot reading = database.snapshot()) {
            return reading.scan(NAME, KeyRange.all(), Integer.MAX_VALUE).stream()
                    .map(row -> row.key().toString())
                    .toList();
        }
    }

    /** Whether an archive is not committed, and never will be. This holds however far this member's replica lags. */
    boolean isGarbage(ArchiveId archive) {
        try (DatabaseSnapshot reading = database.snapshot()) {
            Key key = Key.of(archive.job());
            CheckpointRow row = read(reading.get(NAME, key));
            return reading.revision() >= archive.token()
                    && row.committed().stream().noneMatch(each -> each.archive().equals(archive))
                    && (archive.sequence() < row.sequence()
                            || !isRunning(reading.get(JobTable.JOBS, key), archive.token()));
        }
    }

    /** Whether {@linkplain #isGarbage garbage} may be a job's last checkpoint, whose commit was lost when the group was founded again, restored or forced. */
    boolean isOrphaned(ArchiveId archive) {
        if (archive.token() >= database.tokenBase()) {
            return false;
        }
        CheckpointRow row = known(archive.job());
        return database.get(JobTable.JOBS, Key.of(archive.job()))
                .map(JobText::read)
                // A later job may have the same id.
                .filter(job -> job.index() < archive.token())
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
