package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.consort.MemberId;
import org.consort.database.Comparison;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.consort.models.Names;
import org.consort.spi.ByteWriter;

/** Encodes requests as log entries; the first byte is the kind of request. {@link DatabaseStateMachine} reads them. */
final class RequestCodec {

    /** The kinds of log entries. The first byte of an entry holds its kind. */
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
    /** A transaction that fails with a conflict if another transaction has the turn for a row that it writes. */
    static final int YIELDING_TRANSACTION = 14;

    static final int GRANT_LEASE = 15;
    static final int RENEW_LEASE = 16;
    static final int REVOKE_LEASE = 17;
    static final int OUTAGE = 18;
    /** The kind of a log entry that sets new memory limits and then contains another request. */
    static final int LIMITS = 19;

    /**
     * A transaction with relaxed size limits. The entry begins with a token that identifies the caller, so that the
     * result can be passed directly instead of being copied into a response.
     */
    static final int LARGE_TRANSACTION = 20;

    /** Like {@code LARGE_TRANSACTION}, but with the size limits of an ordinary transaction. */
    static final int SHARED_TRANSACTION = 21;

    static final int DROP_IF_UNUSED = 22;

    /** Like {@code LOCK}, but the entry begins with the lock delay. */
    static final int LOCK_WITH_DELAY = 23;

    /** Starts the delay of one of the sender's locks. */
    static final int FORFEIT = 24;

    /** States that a member has crashed or is leaving, so that its locks need no delay. */
    static final int WAIVE_DELAYS = 25;

    /** A transaction whose additions also accept decimal text. */
    static final int TEXTUAL_TRANSACTION = 26;

    /** Precedes a transaction that has steps for ephemeral or evictable rows, and so tells the host its level. */
    static final int MARKED_ROWS = 27;

    /** This constant and the following ones encode the kind of a step in a transaction. */
    static final int IF_REVISION = 1;

    static final int IF_VALUE = 2;
    static final int IF_UNCHANGED = 3;
    static final int PUT = 4;
    static final int DELETE = 5;
    static final int DELETE_RANGE = 6;
    static final int ADD = 7;
    static final int GET = 8;
    static final int IF_HELD = 9;
    static final int UPDATE = 10;
    static final int SCAN = 11;
    static final int BRANCH = 12;
    static final int IF_NO_TURN = 13;
    static final int ENQUEUE = 14;
    static final int CLAIM = 15;
    static final int REQUEUE = 16;
    static final int MAKE_EPHEMERAL = 17;
    static final int DELETE_EPHEMERAL = 18;
    static final int MAKE_EVICTABLE = 19;

    private static final int LIMITS_BYTES = 1 + 2 * Long.BYTES;

    private RequestCodec() {}

    /** See {@link org.consort.spi.model.ModelFactory#requiredLevel}. */
    static int requiredLevel(ByteBuffer entry) {
        int start = entry.hasRemaining() && entry.get(0) == LIMITS ? LIMITS_BYTES : 0;
        return switch (start < entry.limit() ? entry.get(start) : 0) {
            case LOCK_WITH_DELAY, FORFEIT, WAIVE_DELAYS -> Levels.LOCK_DELAYS;
            case TEXTUAL_TRANSACTION -> Levels.TEXT_IN_ADDITIONS;
            case MARKED_ROWS -> Levels.MARKED_ROWS;
            default -> 0;
        };
    }

    static ByteBuffer put(String table, Key key, byte[] value) {
        return row(PUT_ONE, table, key, value.length).putRaw(value).buffer();
    }

    static ByteBuffer putIf(String table, Key key, long revision, byte[] value) {
        return row(PUT_IF, table, key, value.length + 8)
                .putLong(revision)
                .putRaw(value)
                .buffer();
    }

    static ByteBuffer delete(String table, Key key) {
        return row(DELETE_ONE, table, key, 0).buffer();
    }

    private static ByteWriter row(int kind, String table, Key key, int more) {
        return row(new ByteWriter(4 + table.length() + key.length() + more), kind, table, key);
    }

    private static ByteWriter row(ByteWriter out, int kind, String table, Key key) {
        return Fields.putKey(table(out, kind, table), key);
    }

    private static ByteWriter table(ByteWriter out, int kind, String table) {
        return Names.write(out.putByte(kind), table);
    }

    static ByteBuffer create(String table, long quotaBytes) {
        return table(new ByteWriter(80), CREATE, table).putLong(quotaBytes).buffer();
    }

    static ByteBuffer quota(String table, long quotaBytes) {
        return table(new ByteWriter(80), QUOTA, table).putLong(quotaBytes).buffer();
    }

    static ByteBuffer drop(String table) {
        return table(new ByteWriter(80), DROP, table).buffer();
    }

    static ByteBuffer dropIfUnused(String table) {
        return table(new ByteWriter(80), DROP_IF_UNUSED, table).buffer();
    }

    static ByteBuffer withLimits(long rowBytes, long historyBytes, ByteBuffer request) {
        return new ByteWriter(LIMITS_BYTES + request.remaining())
                .putByte(LIMITS)
                .putLong(rowBytes)
                .putLong(historyBytes)
                .putRaw(request)
                .buffer();
    }

    static ByteBuffer compact(long revision) {
        return new ByteWriter(16).putByte(COMPACT).putLong(revision).buffer();
    }

    static ByteBuffer unlock(LockHandle grant) {
        return Fields.putGrant(new ByteWriter(32).putByte(UNLOCK), grant).buffer();
    }

    static ByteBuffer forfeit(LockHandle grant) {
        return Fields.putGrant(new ByteWriter(32).putByte(FORFEIT), grant).buffer();
    }

    static ByteBuffer waiveDelays(MemberId member) {
        return new ByteWriter(96).putByte(WAIVE_DELAYS).putId(member).buffer();
    }

    static ByteBuffer renew(LockHandle grant, Duration lease) {
        return Fields.putGrant(new ByteWriter(40).putByte(RENEW), grant)
                .putLong(lease.toMillis())
                .buffer();
    }

    static ByteBuffer grantLease(String table, long id, Duration timeToLive) {
        return table(new ByteWriter(96), GRANT_LEASE, table)
                .putLong(id)
                .putLong(timeToLive.toMillis())
                .buffer();
    }

    /** Encodes a request to renew or revoke a lease, depending on {@code kind}. */
    static ByteBuffer lease(int kind, String table, long id) {
        return table(new ByteWriter(80), kind, table).putLong(id).buffer();
    }

    static ByteBuffer tick(long number, long clockMillis) {
        return new ByteWriter(24)
                .putByte(TICK)
                .putLong(number)
                .putLong(clockMillis)
                .buffer();
    }

    /** Encodes a report of how long the log was stalled before the given index. */
    static ByteBuffer outage(long index, long millis, long clockMillis) {
        return new ByteWriter(32)
                .putByte(OUTAGE)
                .putLong(index)
                .putLong(millis)
                .putLong(clockMillis)
                .buffer();
    }

    static ByteBuffer abandon(long lock) {
        return new ByteWriter(16).putByte(ABANDON).putLong(lock).buffer();
    }

    /**
     * Encodes a lock request. A request without an explicit lock delay has none.
     *
     * @param token identifies the caller at the member that sends the request
     * @param permits the semaphore's number of permits, if the request is for a permit
     */
    static ByteBuffer lock(long token, LockRequest request, LockHold.Purpose purpose, int permits) {
        ByteWriter out = new ByteWriter(72 + 64 * request.scopes().size());
        long delayMillis = request.lockDelay().map(Duration::toMillis).orElse(0L);
        if (delayMillis > 0) {
            out.putByte(LOCK_WITH_DELAY).putLong(delayMillis);
        } else {
            out.putByte(LOCK);
        }
        out.putLong(token);
        out.putLong(request.lease().map(Duration::toMillis).orElse(0L));
        out.putLong(request.timeout().map(Duration::toMillis).orElse(-1L));
        out.putFlag(request.heldLock().isPresent());
        request.heldLock().ifPresent(grant -> Fields.putGrant(out, grant));
        out.putByte(purpose.ordinal()).putInt(permits);
        out.putInt(request.scopes().size());
        request.scopes()
                .forEach(scope -> Fields.putRange(Names.write(out, scope.table()), scope.range())
                        .putFlag(scope.exclusive()));
        return out.buffer();
    }

    static ByteBuffer transaction(int kind, Transaction transaction, long clockMillis) {
        return transaction(begin(kind, transaction), transaction, clockMillis);
    }

    static ByteBuffer sharedTransaction(int kind, long token, Transaction transaction, long clockMillis) {
        return transaction(begin(kind, transaction).putLong(token), transaction, clockMillis);
    }

    private static ByteWriter begin(int kind, Transaction transaction) {
        ByteWriter out = new ByteWriter(capacity(transaction));
        return (hasMarkedRows(transaction.steps()) ? out.putByte(MARKED_ROWS) : out).putByte(kind);
    }

    private static boolean hasMarkedRows(List<TransactionStep> steps) {
        for (TransactionStep step : steps) {
            if (step instanceof TransactionStep.MakeEphemeral
                    || step instanceof TransactionStep.DeleteEphemeral
                    || step instanceof TransactionStep.MakeEvictable
                    || step instanceof TransactionStep.Branch branch
                            && (hasMarkedRows(branch.then()) || hasMarkedRows(branch.otherwise()))) {
                return true;
            }
        }
        return false;
    }

    /** Estimates the size of a transaction's entry. A buffer that grows to megabytes takes three times the memory. */
    private static int capacity(Transaction transaction) {
        int bytes = 128;
        for (TransactionStep step : transaction.steps()) {
            bytes += 64
                    + (step instanceof TransactionStep.Put put
                            ? put.table().length()
                                    + put.key().length()
                                    + put.value().remaining()
                            : 0);
        }
        return bytes;
    }

    private static ByteBuffer transaction(ByteWriter out, Transaction transaction, long clockMillis) {
        out.putLong(clockMillis);
        out.putFlag(transaction.lock().isPresent());
        transaction.lock().ifPresent(grant -> Fields.putGrant(out, grant).putFlag(transaction.unlocks()));
        return steps(out, transaction.steps()).buffer();
    }

    private static ByteWriter steps(ByteWriter out, List<TransactionStep> steps) {
        out.putInt(steps.size());
        for (TransactionStep step : steps) {
            step(out, step);
        }
        return out;
    }

    /**
     * Encodes a branch step. Each of its two alternatives begins with its length, so that the alternative that does not
     * run can be skipped.
     */
    private static void branch(ByteWriter out, TransactionStep.Branch branch) {
        out.putByte(BRANCH).putInt(branch.conditions().size());
        for (Comparison condition : branch.conditions()) {
            Fields.putRange(Names.write(out, Names.check("table name", condition.table())), condition.range())
                    .putByte(condition.field().ordinal())
                    .putByte(condition.operator().ordinal())
                    .putLong(condition.number())
                    .putBytes(condition.value());
        }
        part(out, branch.then());
        part(out, branch.otherwise());
    }

    private static void part(ByteWriter out, List<TransactionStep> steps) {
        int start = out.putInt(0).length();
        int length = steps(out, steps).length() - start;
        out.room(0).putInt(start - Integer.BYTES, length);
    }

    private static void update(ByteWriter out, TransactionStep.Update update) {
        row(out, UPDATE, update.table(), update.key()).putFlag(update.value().isPresent());
        update.value().ifPresent(out::putBytes);
        out.putFlag(update.lease().isPresent());
        update.lease().ifPresent(out::putLong);
    }

    private static void step(ByteWriter out, TransactionStep step) {
        if (step instanceof TransactionStep.OnTable onTable) {
            Names.check("table name", onTable.table());
        }
        if (step instanceof TransactionStep.IfRevision s) {
            row(out, IF_REVISION, s.table(), s.key()).putLong(s.revision());
        } else if (step instanceof TransactionStep.IfValue s) {
            row(out, IF_VALUE, s.table(), s.key()).putBytes(s.value());
        } else if (step instanceof TransactionStep.IfUnchanged s) {
            Fields.putRange(table(out, IF_UNCHANGED, s.table()), s.range()).putLong(s.since());
        } else if (step instanceof TransactionStep.Put s) {
            long millis = s.timeToLive().map(Duration::toMillis).orElse(0L);
            row(out, PUT, s.table(), s.key()).putLong(millis).putLong(s.lease()).putBytes(s.value());
        } else if (step instanceof TransactionStep.Delete s) {
            row(out, DELETE, s.table(), s.key());
        } else if (step instanceof TransactionStep.DeleteRange s) {
            Fields.putRange(table(out, DELETE_RANGE, s.table()), s.range());
        } else if (step instanceof TransactionStep.Add s) {
            row(out, ADD, s.table(), s.key()).putLong(s.delta()).putLong(s.minimum());
        } else if (step instanceof TransactionStep.Get s) {
            row(out, GET, s.table(), s.key());
        } else if (step instanceof TransactionStep.IfHeld s) {
            Fields.putGrant(out.putByte(IF_HELD), s.lock());
        } else if (step instanceof TransactionStep.Update s) {
            update(out, s);
        } else if (step instanceof TransactionStep.Scan s) {
            Fields.putRange(table(out, SCAN, s.table()), s.range())
                    .putInt(s.limit())
                    .putLong(s.revision());
        } else if (step instanceof TransactionStep.Branch s) {
            branch(out, s);
        } else if (step instanceof TransactionStep.IfNoTurn s) {
            row(out, IF_NO_TURN, s.table(), s.key());
        } else if (step instanceof TransactionStep.Enqueue s) {
            row(out, ENQUEUE, s.table(), s.prefix()).putBytes(s.value());
        } else if (step instanceof TransactionStep.Claim s) {
            row(out, CLAIM, s.table(), s.prefix());
        } else if (step instanceof TransactionStep.Requeue s) {
            row(out, REQUEUE, s.table(), s.key());
        } else if (step instanceof TransactionStep.MakeEphemeral s) {
            row(out, MAKE_EPHEMERAL, s.table(), s.key());
        } else if (step instanceof TransactionStep.DeleteEphemeral s) {
            row(out, DELETE_EPHEMERAL, s.table(), s.key());
        } else if (step instanceof TransactionStep.MakeEvictable s) {
            row(out, MAKE_EVICTABLE, s.table(), s.key()).putInt(s.maxRows());
        }
    }
}
