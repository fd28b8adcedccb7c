package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.StateMachine;

/** The responses of this model, and the outcomes that users get for them; see {@link Responses}. */
final class ResponseCodec {

    private static final int ROWS = Responses.FIRST_OWN_KIND;

    private static final DatabaseError[] ERRORS = DatabaseError.values();

    private ResponseCodec() {}

    static ByteBuffer rows(List<TransactionExecutor.Found> rows) {
        if (rows.isEmpty()) {
            return StateMachine.NOTHING;
        }
        ByteWriter out = new ByteWriter(64 * rows.size()).putByte(ROWS).putInt(rows.size());
        for (TransactionExecutor.Found row : rows) {
            byte[] value = row.value();
            Fields.putKey(out, row.key()).putFlag(value != null);
            if (value != null) {
                out.putLong(row.revision()).putBytes(value);
            }
        }
        return out.buffer();
    }

    /** The outcome of a write. */
    static Outcome<Long> revision(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }

    /** The outcome of a transaction. */
    static Outcome<CommitResult> committed(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(
                outcome,
                ERRORS,
                (receipt, in) -> new CommitResult(receipt.index(), in.hasRemaining() ? readRows(in) : List.of()));
    }

    /** The outcome of a request for locks that were granted at once. */
    static Outcome<LockHandle> granted(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> new LockHandle(receipt.index(), receipt));
    }

    private static List<Optional<Row>> readRows(ByteReader in) {
        int count = in.getInt(0, Transaction.MAX_STEPS);
        List<Optional<Row>> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = Key.of(Fields.key(in, 1));
            if (in.getFlag()) {
                long revision = in.getLong();
                rows.add(Optional.of(new Row(key, ByteBuffer.wrap(in.getBytes(Limits.VALUE_BYTES)), revision)));
            } else {
                rows.add(Optional.empty());
            }
        }
        return rows;
    }
}
