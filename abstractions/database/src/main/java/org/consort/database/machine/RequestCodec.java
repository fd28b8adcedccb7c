package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;

/** Encodes requests as log entries; the first byte is the kind of request. {@link DatabaseStateMachine} reads them. */
final class RequestCodec {

    /** Kinds of entries. */
    static final int PUT_ONE = 1;

    static final int PUT_IF = 2;
    static final int DELETE_ONE = 3;
    static final int TRANSACTION = 4;
    static final int CREATE = 5;
    static final int QUOTA = 6;
    static final int DROP = 7;
    static final int LOCK = 8;
    static final int UNLOCK = 9;
    static final int RENEW = 10;
    static final int TICK = 11;
    static final int COMPACT = 12;
    static final int ABANDON = 13;
    /** A transaction that conflicts if another one has the turn for a row that it writes. */
    static final int YIELDING_TRANSACTION = 14;

    /** Kinds of steps. */
    static final int IF_REVISION = 1;

    static final int IF_VALUE = 2;
    static final int IF_UNCHANGED = 3;
    static final int PUT = 4;
    static final int DELETE = 5;
    static final int DELETE_RANGE = 6;
    static final int ADD = 7;
    static final int GET = 8;

    private RequestCodec() {}

    static ByteBuffer put(String table, Key key, byte[] value) {
        return row(PUT_ONE, table, key, value.length).raw(value).done();
    }

    static ByteBuffer putIf(String table, Key key, long revision, byte[] value) {
        return row(PUT_IF, table, key, value.length + 8)
                .i64(revision)
                .raw(value)
                .done();
    }

    static ByteBuffer delete(String table, Key key) {
        return row(DELETE_ONE, table, key, 0).done();
    }

    private static RequestWriter row(int kind, String table, Key key, int more) {
        return new RequestWriter(4 + table.length() + key.length() + more)
                .u8(kind)
                .name(table)
                .key(key);
    }

    static ByteBuffer create(String table, long quotaBytes) {
        return new RequestWriter(80).u8(CREATE).name(table).i64(quotaBytes).done();
    }

    static ByteBuffer quota(String table, long quotaBytes) {
        return new RequestWriter(80).u8(QUOTA).name(table).i64(quotaBytes).done();
    }

    static ByteBuffer drop(String table) {
        return new RequestWriter(80).u8(DROP).name(table).done();
    }

    static ByteBuffer compact(long revision) {
        return new RequestWriter(16).u8(COMPACT).i64(revision).done();
    }

    static ByteBuffer unlock(LockHandle grant) {
        return new RequestWriter(32).u8(UNLOCK).grant(grant).done();
    }

    static ByteBuffer renew(LockHandle grant, Duration lease) {
        return new RequestWriter(40)
                .u8(RENEW)
                .grant(grant)
                .i64(lease.toMillis())
                .done();
    }

    static ByteBuffer tick(long number) {
        return new RequestWriter(16).u8(TICK).i64(number).done();
    }

    static ByteBuffer abandon(long lock) {
        return new RequestWriter(16).u8(ABANDON).i64(lock).done();
    }

    /**
     * A request for locks.
     *
     * @param token identifies the caller at the member that sends the request
     * @param purpose of the lock
     */
    static ByteBuffer lock(long token, LockRequest request, LockHold.Purpose purpose) {
        RequestWriter out =
                new RequestWriter(64 + 64 * request.scopes().size()).u8(LOCK).i64(token);
        out.i64(request.lease().map(Duration::toMillis).orElse(0L));
        out.i64(request.timeout().map(Duration::toMillis).orElse(-1L));
        out.flag(request.with().isPresent());
        request.with().ifPresent(out::grant);
        out.u8(purpose.ordinal());
        out.i32(request.scopes().size());
        request.scopes()
                .forEach(scope -> out.name(scope.table()).range(scope.range()).flag(scope.exclusive()));
        return out.done();
    }

    static ByteBuffer transaction(Transaction transaction) {
        return transaction(TRANSACTION, transaction);
    }

    static ByteBuffer transaction(int kind, Transaction transaction) {
        RequestWriter out = new RequestWriter(64 * transaction.steps().size()).u8(kind);
        out.flag(transaction.lock().isPresent());
        transaction.lock().ifPresent(grant -> out.grant(grant).flag(transaction.unlocks()));
        out.i32(transaction.steps().size());
        transaction.steps().forEach(step -> step(out, step));
        return out.done();
    }

    private static void step(RequestWriter out, TransactionStep step) {
        if (step instanceof TransactionStep.IfRevision s) {
            out.u8(IF_REVISION).name(s.table()).key(s.key()).i64(s.revision());
        } else if (step instanceof TransactionStep.IfValue s) {
            out.u8(IF_VALUE).name(s.table()).key(s.key()).array(s.value());
        } else if (step instanceof TransactionStep.IfUnchanged s) {
            out.u8(IF_UNCHANGED).name(s.table()).range(s.range()).i64(s.since());
        } else if (step instanceof TransactionStep.Put s) {
            long millis = s.timeToLive().map(Duration::toMillis).orElse(0L);
            out.u8(PUT).name(s.table()).key(s.key()).i64(millis).array(s.value());
        } else if (step instanceof TransactionStep.Delete s) {
            out.u8(DELETE).name(s.table()).key(s.key());
        } else if (step instanceof TransactionStep.DeleteRange s) {
            out.u8(DELETE_RANGE).name(s.table()).range(s.range());
        } else if (step instanceof TransactionStep.Add s) {
            out.u8(ADD).name(s.table()).key(s.key()).i64(s.delta()).i64(s.least());
        } else if (step instanceof TransactionStep.Get s) {
            out.u8(GET).name(s.table()).key(s.key());
        }
    }
}
