package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.internal.ComputedList;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/** Encodes the database's responses, and decodes them into the outcomes that callers receive; see {@link Responses}. */
final class ResponseCodec {

    private static final int RESULTS = Responses.FIRST_OWN_KIND;

    private static final DatabaseError[] ERRORS = DatabaseError.values();

    private ResponseCodec() {}

    /**
     * Encodes the response to a transaction, including the transaction's revision and the database's revision after it.
     */
    static ByteBuffer results(TransactionExecutor.Results results, long revision, long databaseRevision) {
        ByteWriter out = new ByteWriter(40 + 96 * results.rows().size())
                .putByte(RESULTS)
                .putLong(revision)
                .putLong(databaseRevision);
        out.putInt(results.rows().size());
        for (Optional<RowVersion> row : results.rows()) {
            out.putFlag(row.isPresent());
            row.ifPresent(present -> putRow(out, present));
        }
        out.putInt(results.branches().size());
        results.branches().forEach(out::putFlag);
        out.putInt(results.ranges().size());
        for (TransactionExecutor.Range range : results.ranges()) {
            out.putInt(range.rows().size());
            range.rows().forEach(row -> putRow(out, row));
            out.putLong(range.count());
        }
        return out.buffer();
    }

    private static void putRow(ByteWriter out, RowVersion row) {
        Fields.putKey(out, row.versions.key).putBytes(row.value);
        out.putLong(row.revision).putLong(row.created).putLong(row.number).putLong(row.lease());
        out.putFlag(row.writer != null);
        Optional.ofNullable(row.writer).ifPresent(out::putId);
    }

    /** Decodes the outcome of a request whose response is a number. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.getLong());
    }

    /** Decodes the outcome of a transaction. */
    static Outcome<CommitResult> committed(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> readResults(in));
    }

    /**
     * Decodes the outcome of a transaction whose result may have been passed directly to the caller, as {@code result}.
     * In that case, the response contains only the revision.
     */
    static Outcome<CommitResult> committed(Outcome<ByteBuffer> outcome, @Nullable CommitResult result) {
        if (outcome instanceof Outcome.Done<ByteBuffer> applied
                && applied.value().get(applied.value().position()) == RESULTS) {
            return committed(outcome);
        }
        Outcome<Long> revision = number(outcome);
        if (!(revision instanceof Outcome.Done<Long> done)) {
            return revision.asFailure();
        }
        return result != null && result.revision() == done.value()
                ? new Outcome.Done<>(done.receipt(), result)
                : new Outcome.Unknown<>("the transaction was committed at revision " + done.value()
                        + ", but its result was lost because the database's bundle was updated: read the rows again");
    }

    /** Builds the result of a large transaction. The result refers to the stored rows instead of copying them. */
    static CommitResult shared(TransactionExecutor.Results results, long revision, long databaseRevision) {
        return new CommitResult(
                revision,
                results.rows().stream().map(row -> row.map(SnapshotReads::row)).toList(),
                results.branches(),
                results.ranges().stream()
                        .map(range ->
                                new RangeResult(ComputedList.map(range.rows(), SnapshotReads::row), range.count()))
                        .toList(),
                databaseRevision);
    }

    /** Decodes the outcome of a lock request that did not have to wait. */
    static Outcome<LockHandle> granted(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(
                outcome,
                ERRORS,
                (receipt, in) -> new LockHandle(receipt.index(), LockTable.token(in.getLong(), receipt)));
    }

    private static CommitResult readResults(ByteReader in) {
        long revision = in.getLong();
        long databaseRevision = in.getLong();
        return new CommitResult(
                revision,
                readList(in, () -> in.getFlag() ? Optional.of(readRow(in)) : Optional.empty()),
                readList(in, in::getFlag),
                readList(in, () -> new RangeResult(readList(in, () -> readRow(in)), in.getLong())),
                databaseRevision);
    }

    private static <T> List<T> readList(ByteReader in, Supplier<T> element) {
        int count = in.getInt();
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.get());
        }
        return list;
    }

    private static Row readRow(ByteReader in) {
        Key key = Key.of(Fields.key(in, 1));
        ByteBuffer value = ByteBuffer.wrap(in.getBytes(Limits.VALUE_BYTES));
        return new Row(
                key,
                value,
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getFlag() ? Optional.of(in.getId()) : Optional.empty());
    }
}
