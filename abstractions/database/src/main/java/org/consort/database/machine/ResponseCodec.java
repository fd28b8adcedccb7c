package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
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

/**
 * Encodes the state machine's responses to submitters, and turns them into replies for users. The first byte is the kind of
 * response; an empty response means done.
 */
final class ResponseCodec {

    private static final int ROWS = Responses.FIRST_OWN_KIND;

    private static final DatabaseError[] REASONS = DatabaseError.values();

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

    static boolean isWaiting(Outcome<ByteBuffer> outcome) {
        return outcome instanceof Outcome.Done<ByteBuffer> done && Responses.isWaiting(done.value());
    }

    /** The reply to a write. */
    static Outcome<Long> revision(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply to a transaction. */
    static Outcome<CommitResult> committed(Outcome<ByteBuffer> outcome) {
        return reply(
                outcome,
                (receipt, in) -> new CommitResult(receipt.index(), in.hasRemaining() ? readRows(in) : List.of()));
    }

    /** The reply to a request for locks that were granted at once. */
    static Outcome<LockHandle> granted(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> new LockHandle(receipt.index(), receipt));
    }

    private static <T> Outcome<T> reply(Outcome<ByteBuffer> outcome, BiFunction<Receipt, ByteReader, T> value) {
        if (!(outcome instanceof Outcome.Done<ByteBuffer> done)) {
            return outcome.asFailure();
        }
        ByteReader in = ByteReader.of(done.value());
        if (in.hasRemaining() && in.getByte() == Responses.REFUSED) {
            return new Outcome.Rejected<>(REASONS[in.getByte()], in.getText());
        }
        return new Outcome.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }

    private static List<Optional<Row>> readRows(ByteReader in) {
        int count = in.getInt(0, Transaction.STEPS);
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
