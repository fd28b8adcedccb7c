package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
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

    static boolean isWaiting(Outcome outcome) {
        return outcome instanceof Outcome.Acknowledged done && Responses.isWaiting(done.result());
    }

    /** The reply to a write. */
    static Reply<Long> revision(Outcome outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply to a transaction. */
    static Reply<CommitResult> committed(Outcome outcome) {
        return reply(
                outcome,
                (receipt, in) -> new CommitResult(receipt.index(), in.hasRemaining() ? readRows(in) : List.of()));
    }

    /** The reply to a request for locks that were granted at once. */
    static Reply<LockHandle> granted(Outcome outcome) {
        return reply(outcome, (receipt, in) -> new LockHandle(receipt.index(), receipt));
    }

    /** The reply for any outcome except an acknowledgement. */
    static <T> Reply<T> missed(Outcome outcome) {
        return reply(outcome, (receipt, in) -> {
            throw new IllegalStateException("acknowledged");
        });
    }

    private static <T> Reply<T> reply(Outcome outcome, BiFunction<Receipt, ByteReader, T> value) {
        if (outcome instanceof Outcome.Rejected r) {
            return new Reply.Rejected<>(r);
        }
        if (outcome instanceof Outcome.Unknown u) {
            return new Reply.Unknown<>(u.detail());
        }
        Outcome.Acknowledged done = (Outcome.Acknowledged) outcome;
        ByteReader in = ByteReader.of(done.result());
        if (in.hasRemaining() && in.getByte() == Responses.REFUSED) {
            return new Reply.Refused<>(REASONS[in.getByte()], in.getText());
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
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
