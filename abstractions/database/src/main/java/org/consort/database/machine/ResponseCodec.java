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
import org.consort.spi.model.StateMachine;

/**
 * Encodes the state machine's responses to submitters, and turns them into replies for users. The first byte is the kind of
 * response; an empty response means done.
 */
final class ResponseCodec {

    private static final int REFUSED = 0;
    private static final int ROWS = 1;
    private static final int WAITING = 2;
    private static final int DETAIL_BYTES = 1 << 16;

    /** Thousands of locks may block a request; naming the first ones is enough. */
    private static final int DETAIL_CHARS = 1000;

    private static final ByteBuffer WAITS =
            ByteBuffer.wrap(new byte[] {WAITING}).asReadOnlyBuffer();
    private static final DatabaseError[] REASONS = DatabaseError.values();

    private ResponseCodec() {}

    static ByteBuffer refused(DatabaseError reason, String detail) {
        String told = detail.length() > DETAIL_CHARS ? detail.substring(0, DETAIL_CHARS) + " ..." : detail;
        return new RequestWriter(2 + told.length())
                .u8(REFUSED)
                .u8(reason.ordinal())
                .text(told)
                .done();
    }

    static ByteBuffer waiting() {
        return WAITS.duplicate();
    }

    static ByteBuffer rows(List<TransactionExecutor.Found> rows) {
        if (rows.isEmpty()) {
            return StateMachine.NOTHING;
        }
        RequestWriter out = new RequestWriter(64 * rows.size()).u8(ROWS).i32(rows.size());
        for (TransactionExecutor.Found row : rows) {
            byte[] value = row.value();
            out.key(row.key()).flag(value != null);
            if (value != null) {
                out.i64(row.revision()).array(value);
            }
        }
        return out.done();
    }

    static boolean isWaiting(Outcome outcome) {
        return outcome instanceof Outcome.Acknowledged done && done.result().equals(WAITS);
    }

    /** The reply to a write. */
    static Reply<Long> revision(Outcome outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply to a transaction. */
    static Reply<CommitResult> committed(Outcome outcome) {
        return reply(
                outcome, (receipt, in) -> new CommitResult(receipt.index(), in.hasMore() ? readRows(in) : List.of()));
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

    private static <T> Reply<T> reply(Outcome outcome, BiFunction<Receipt, RequestReader, T> value) {
        if (outcome instanceof Outcome.Rejected r) {
            return new Reply.Rejected<>(r);
        }
        if (outcome instanceof Outcome.Unknown u) {
            return new Reply.Unknown<>(u.detail());
        }
        Outcome.Acknowledged done = (Outcome.Acknowledged) outcome;
        RequestReader in = new RequestReader(done.result());
        if (in.hasMore() && in.u8() == REFUSED) {
            return new Reply.Refused<>(REASONS[in.u8()], in.text(DETAIL_BYTES));
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }

    private static List<Optional<Row>> readRows(RequestReader in) {
        int count = in.i32(0, Transaction.STEPS);
        List<Optional<Row>> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = Key.of(in.key(1));
            if (in.flag()) {
                long revision = in.i64();
                rows.add(Optional.of(new Row(key, ByteBuffer.wrap(in.array(Limits.VALUE_BYTES)), revision)));
            } else {
                rows.add(Optional.empty());
            }
        }
        return rows;
    }
}
