package org.consort.database.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Delivery;
import org.consort.ErrorCode;
import org.consort.Group.Condition;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.TableInfo;
import org.consort.models.DeclinedException;
import org.consort.models.ModelStateMachine;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.Entry;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;

/**
 * Applies the entries of the log to the database, in the same way at every member. Each request is executed completely
 * or not at all.
 *
 * <p>Time is counted in ticks, and each tick is a log entry. As long as anything has a deadline, the oldest member
 * submits a tick 100 ms after it submitted the previous tick, but not before it has applied the previous tick. As a
 * result, the log's time never runs faster than that member's clock, it stops while the group cannot accept writes, and
 * the latency of ordering does not slow it down. {@link ExpiringRows} compensates for the periods in which time has
 * stopped.
 */
final class DatabaseStateMachine extends ModelStateMachine<DatabaseState> {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.TICK_MILLIS);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String SIZE_KEY = "rows";
    private static final Condition NEARLY_FULL = new Condition(
            Condition.Kind.STORE_NEARLY_FULL,
            "the rows of the database take more than 90 % of 'database.limit.bytes', at which writes are refused:"
                    + " delete rows, or raise the limit at all nodes");

    private final LocalRegistry registry;
    private final OutageMeter outages;
    private volatile DatabaseState state = DatabaseState.empty();
    private volatile int level;
    private long epoch;
    private long timeline;
    private boolean isOldest;
    private boolean isNearlyFull;

    /** The token of the most recently scheduled alarm, or -1. An alarm with the token n submits tick n + 1. */
    private long armed = -1;

    /**
     * The token of an alarm that fired before the tick with that number was applied, or -1. The alarm is repeated when
     * that tick has been applied.
     */
    private long overdue = -1;

    DatabaseStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.outages = new OutageMeter(context, self());
    }

    /**
     * Returns the current state. May be called on any thread, but only the group's thread may access the state's lock
     * table.
     */
    DatabaseState state() {
        return state;
    }

    /** Returns the group's version level of this model. May be called on any thread. */
    int level() {
        return level;
    }

    @Override
    public void levelChanged(int raised) {
        level = raised;
    }

    /** Frees the memory of the rows after this state machine has stopped. May be called on any thread. */
    void forget() {
        state = state.emptied();
    }

    @Override
    protected void declined(ErrorCode reason) {
        if (reason == DatabaseError.DEADLOCK) {
            registry.counters().deadlocks.increment();
        }
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.rejected(DatabaseError.MALFORMED, why);
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        if (registry.reaches(this, entry)) {
            serve();
        }
        epoch = entry.epoch();
        state.store().history().release(registry.watchers().readUpTo());
        long ticks = state.store().ticks();
        ByteBuffer response = dispatch(entry, in);
        reportSize();
        outages.applied(entry, state.store().ticks() != ticks, state);
        return entry.isLocal() && !response.hasRemaining() ? Responses.number(revision(entry)) : response;
    }

    private void reportSize() {
        context().memory().reportState(state.store().heldBytes() + LockMemory.usedBytes(state));
        if (isNearlyFull != registry.limit().isNearlyReached(state.store().heapBytes())) {
            isNearlyFull = !isNearlyFull;
            if (isNearlyFull) {
                context().raise(SIZE_KEY, NEARLY_FULL);
            } else {
                context().clear(SIZE_KEY);
            }
        }
    }

    private long revision(Entry entry) {
        return state.revisionAt(entry.index());
    }

    private ByteBuffer dispatch(Entry entry, ByteReader in) {
        int kind = in.getByte();
        if (kind == RequestCodec.LIMITS) {
            state.store().readLimits(in);
            kind = in.getByte();
        }
        if (kind == RequestCodec.MARKED_ROWS) {
            kind = in.getByte();
        }
        return switch (kind) {
            case RequestCodec.PUT_ONE -> put(entry, in, false);
            case RequestCodec.PUT_IF -> put(entry, in, true);
            case RequestCodec.DELETE_ONE -> delete(entry, in);
            case RequestCodec.TRANSACTION, RequestCodec.YIELDING_TRANSACTION, RequestCodec.TEXTUAL_TRANSACTION ->
                transaction(entry, in, kind);
            case RequestCodec.LARGE_TRANSACTION -> sharedTransaction(entry, in, RowBudget.large(state.store()));
            case RequestCodec.SHARED_TRANSACTION -> sharedTransaction(entry, in, RowBudget.ordinary(state.store()));
            case RequestCodec.CREATE -> create(entry, in);
            case RequestCodec.QUOTA -> quota(in);
            case RequestCodec.DROP -> drop(entry, in);
            case RequestCodec.DROP_IF_UNUSED -> dropIfUnused(entry, in);
            case RequestCodec.LOCK -> lock(entry, in, 0);
            case RequestCodec.LOCK_WITH_DELAY -> lock(entry, in, Limits.ticks(in.getLong(1, Limits.MILLIS)));
            case RequestCodec.FORFEIT -> forfeit(entry, in);
            case RequestCodec.WAIVE_DELAYS -> waiveDelays(entry, in);
            case RequestCodec.UNLOCK -> unlock(entry, in);
            case RequestCodec.RENEW -> renew(entry, in);
            case RequestCodec.TICK -> tick(entry, in);
            case RequestCodec.OUTAGE -> outage(entry, in);
            case RequestCodec.COMPACT -> compact(in);
            case RequestCodec.ABANDON -> abandon(entry, in);
            case RequestCodec.GRANT_LEASE -> grantLease(entry, in);
            case RequestCodec.RENEW_LEASE -> renewLease(readLease(in));
            case RequestCodec.REVOKE_LEASE -> revokeLease(entry, readLease(in));
            default -> throw new MalformedException("an entry of kind " + kind);
        };
    }

    private ByteBuffer put(Entry entry, ByteReader in, boolean conditional) {
        Table table = state.store().directory().find(Names.readBytes(in));
        byte[] key = Fields.key(in, 1);
        long expected = conditional ? in.getLong() : -1;
        byte[] value = in.getRest(Limits.VALUE_BYTES);
        RowVersions versions = state.store().versions(table, key);
        RowVersion row = versions == null ? null : versions.row();
        if (conditional && (row == null ? 0 : row.revision) != expected) {
            throw TransactionExecutor.conflict(
                    table, key, "it has revision " + (row == null ? 0 : row.revision) + ", not " + expected);
        }
        state.locks().checkWrite(table, key, Optional.empty());
        table.checkQuota(RowStore.bytes(key, value) - Table.bytesFreedBy(row));
        long growth = RowStore.heapBytes(key, value) - Table.heapBytesFreedBy(row);
        state.store().checkRoom(growth, table.hasReserveFor(growth));
        state.store().put(table, versions, key, new RowStore.Draft(value, revision(entry), entry.sender()));
        state.store().evict(Map.of(), revision(entry));
        return published(entry);
    }

    private ByteBuffer delete(Entry entry, ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        byte[] key = Fields.key(in, 1);
        in.atEnd();
        state.locks().checkWrite(table, key, Optional.empty());
        RowVersions versions = state.store().versions(table, key);
        if (versions != null && versions.row() != null) {
            state.store().delete(versions, revision(entry));
        }
        return published(entry);
    }

    private ByteBuffer published(Entry entry) {
        state.store().publish(revision(entry));
        registry.watchers().wake(this);
        return NOTHING;
    }

    private ByteBuffer transaction(Entry entry, ByteReader in, int kind) {
        TransactionExecutor.Results results = commit(entry, in, kind, RowBudget.ordinary(state.store()));
        return entry.isLocal()
                ? ResponseCodec.results(results, revision(entry), state.store().revision())
                : NOTHING;
    }

    private ByteBuffer sharedTransaction(Entry entry, ByteReader in, RowBudget budget) {
        long token = in.getLong();
        TransactionExecutor.Results results = commit(entry, in, RequestCodec.TRANSACTION, budget);
        if (entry.isLocal()) {
            if (budget.isCheapToCopy()) {
                // Copy the result into the response, because a response survives an update of this bundle and a
                // directly passed result does not.
                return ResponseCodec.results(
                        results, revision(entry), state.store().revision());
            }
            CommitResult result =
                    ResponseCodec.shared(results, revision(entry), state.store().revision());
            registry.largeCallers().take(token).ifPresent(caller -> caller.accept(result));
        }
        return NOTHING;
    }

    private TransactionExecutor.Results commit(Entry entry, ByteReader in, int kind, RowBudget budget) {
        long clockMillis = in.getLong();
        Optional<LockHold> lock = Optional.empty();
        boolean unlocks = false;
        if (in.getFlag()) {
            lock = Optional.of(state.locks().held(Fields.grant(in), entry.sender()));
            unlocks = in.getFlag();
        }
        TransactionExecutor.Results results = new TransactionExecutor(state, lock, entry, budget, addition(kind))
                .run(in, kind == RequestCodec.YIELDING_TRANSACTION);
        state.store().expiring().advanceClock(clockMillis);

        registry.watchers().wake(this);
        if (unlocks) {
            release(List.of(lock.orElseThrow()), receipt(entry));
        }
        arm();
        return results;
    }

    private Addition addition(int kind) {
        if (kind == RequestCodec.TEXTUAL_TRANSACTION) {
            return Addition.BINARY_OR_DECIMAL;
        }
        return level >= Levels.TEXT_IN_ADDITIONS ? Addition.BINARY : Addition.UNCHECKED;
    }

    private ByteBuffer create(Entry entry, ByteReader in) {
        byte[] name = Names.readBytes(in);
        long quota = in.getLong(1, TableInfo.MAX_QUOTA_BYTES);
        in.atEnd();
        String text = new String(name, StandardCharsets.US_ASCII);
        if (!Names.isName(text)) {
            throw new MalformedException("invalid table name");
        }
        TableDirectory directory = state.store().directory();
        if (directory.lookUp(name) != null) {
            throw new DeclinedException(DatabaseError.TABLE_EXISTS, "table '" + text + "' already exists");
        }
        boolean isReserved = Limits.isReserved(text);
        int limit = isReserved ? Limits.RESERVED_TABLES : Limits.TABLES;
        if (directory.tables().stream()
                        .filter(table -> table.isReserved == isReserved)
                        .count()
                >= limit) {
            Table unused = directory.tables().stream()
                    .filter(table -> !isReserved && Limits.isMap(table.name) && table.isUnused())
                    .min(Comparator.comparingLong(table -> table.created))
                    .orElseThrow(() -> new DeclinedException(
                            DatabaseError.LIMIT, "the limit of " + limit + " tables is reached: drop one first"));
            dropUnused(entry, unused);
        }
        state.store().create(new Table(text, revision(entry), quota));
        return NOTHING;
    }

    private ByteBuffer quota(ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        long quota = in.getLong(1, TableInfo.MAX_QUOTA_BYTES);
        in.atEnd();
        table.quota = quota;
        return NOTHING;
    }

    private ByteBuffer drop(Entry entry, ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        in.atEnd();
        List<LockHold> turns = state.locks().in(table);
        if (turns.stream().anyMatch(hold -> hold.purpose != LockHold.Purpose.TURN)) {
            throw new DeclinedException(
                    DatabaseError.LOCKED,
                    "table '" + table.name + "' has locks that are held or requested: release them first");
        }
        turns.forEach(turn -> replyTo(
                turn, new Outcome.Rejected<>(DatabaseError.NO_SUCH_TABLE, "table '" + table.name + "' was dropped")));
        release(turns, receipt(entry));
        state.store().drop(table, RowVersion.DROPPED, revision(entry));
        registry.watchers().wake(this);
        return NOTHING;
    }

    private ByteBuffer dropIfUnused(Entry entry, ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        in.atEnd();
        if (!table.isUnused()) {
            throw new DeclinedException(
                    DatabaseError.CONFLICT,
                    "table '" + table.name + "' has rows, leases, locks or a quota of its own, so it stays");
        }
        dropUnused(entry, table);
        return NOTHING;
    }

    private void dropUnused(Entry entry, Table table) {
        state.store().drop(table, RowVersion.DROPPED_UNUSED, revision(entry));
        registry.watchers().wake(this);
    }

    private ByteBuffer grantLease(Entry entry, ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        long id = in.getLong();
        long millis = in.getLong(1, Limits.MILLIS);
        in.atEnd();
        if (id == Lease.NONE) {
            id = revision(entry);
            while (table.leases.containsKey(id)) {
                id++;
            }
        }
        state.store().leases().grant(new Lease(table, id, millis), state.store().ticks() + Limits.ticks(millis));
        arm();
        return Responses.number(id);
    }

    private Lease readLease(ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        long id = in.getLong();
        in.atEnd();
        return table.lease(id);
    }

    private ByteBuffer renewLease(Lease lease) {
        state.store().leases().renew(lease, state.store().ticks());
        return Responses.number(lease.millis);
    }

    private ByteBuffer revokeLease(Entry entry, Lease lease) {
        state.store().revoke(lease, revision(entry));
        return published(entry);
    }

    private ByteBuffer lock(Entry entry, ByteReader in, long delay) {
        long token = in.getLong();
        long lease = in.getLong(0, Limits.MILLIS);
        long timeout = in.getLong(-1, Limits.MILLIS);
        long owner = in.getFlag()
                ? state.locks().held(Fields.grant(in), entry.sender()).owner()
                : entry.index();
        LockHold hold = new LockHold(entry.index(), owner, entry.sender());
        hold.purpose = LockHold.Purpose.of(in.getByte());
        hold.permits = in.getInt();
        hold.delay = delay;
        hold.lease = lease == 0 ? 0 : Limits.ticks(lease);
        hold.deadline = timeout > 0 ? state.store().ticks() + Limits.ticks(timeout) : 0;
        for (int left = in.getInt(1, LockRequest.MAX_SCOPES); left > 0; left--) {
            hold.scopes().add(scope(hold, in));
        }
        in.atEnd();
        in.check(
                hold.purpose != LockHold.Purpose.PERMIT
                        || hold.permits > 0 && hold.scopes().size() == 1 && hold.isFirstOfOwner(),
                "an invalid request for a permit");
        if (hold.purpose == LockHold.Purpose.PERMIT && level >= Levels.CHECKED_PERMITS) {
            state.locks().checkPermits(hold);
        }
        state.locks().request(hold, receipt(entry), timeout != 0, state.store().ticks());
        arm();
        if (hold.isHeld()) {
            if (!entry.isLocal()) {
                return NOTHING;
            }
            registry.delayedLocks().granted(hold);
            return Responses.number(state.locks().tokenBase());
        }
        if (entry.isLocal()) {
            hold.caller = registry.callers().take(token);
            hold.caller.ifPresent(caller -> registry.orphans().releaseIfGivenUp(hold.lock(), caller));
        }
        return Responses.waiting();
    }

    private LockScope scope(LockHold hold, ByteReader in) {
        Table table = state.store().directory().find(Names.readBytes(in));
        byte[] from = Fields.key(in, 0);
        return new LockScope(hold, table, from, Fields.rangeEnd(in, from), in.getFlag());
    }

    private ByteBuffer unlock(Entry entry, ByteReader in) {
        LockHandle grant = Fields.grant(in);
        // The member of a delayed lock may no longer exist, so any member can release it.
        LockHold hold = state.locks()
                .find(grant)
                .filter(found -> found.isDelayed)
                .orElseGet(() -> state.locks().held(grant, entry.sender()));
        in.atEnd();
        release(List.of(hold), receipt(entry));
        return NOTHING;
    }

    private ByteBuffer forfeit(Entry entry, ByteReader in) {
        LockHold hold = state.locks().held(Fields.grant(in), entry.sender());
        in.atEnd();
        lose(List.of(hold), receipt(entry));
        return NOTHING;
    }

    private ByteBuffer waiveDelays(Entry entry, ByteReader in) {
        MemberId member = in.getId();
        in.atEnd();
        List<LockHold> holds = state.locks().of(member::equals);
        holds.forEach(hold -> hold.delay = 0);
        release(holds.stream().filter(hold -> hold.isDelayed).toList(), receipt(entry));
        return NOTHING;
    }

    /** Takes locks and requests from their members. A held lock with a lock delay stays until that has passed. */
    private void lose(List<LockHold> lost, Receipt at) {
        List<LockHold> gone = new ArrayList<>();
        for (LockHold hold : lost) {
            if (!hold.isHeld() || hold.delay == 0) {
                gone.add(hold);
            } else if (!hold.isDelayed) {
                state.locks().delay(hold, state.store().ticks());
                registry.releaseListeners().check(this, hold.lock());
            }
        }
        release(gone, at);
        arm();
    }

    private ByteBuffer renew(Entry entry, ByteReader in) {
        LockHold hold = state.locks().held(Fields.grant(in), entry.sender());
        long lease = in.getLong(1, Limits.MILLIS);
        in.atEnd();
        state.locks().renew(hold, Limits.ticks(lease), state.store().ticks());
        arm();
        return NOTHING;
    }

    /**
     * Removes one of the sender's locks or lock requests because its caller has stopped waiting for it. This needs a
     * log entry, because only the sender can tell that the caller has stopped waiting.
     */
    private ByteBuffer abandon(Entry entry, ByteReader in) {
        long lock = in.getLong();
        in.atEnd();
        release(
                state.locks().find(lock).stream()
                        .filter(hold -> hold.member().equals(entry.sender()))
                        .toList(),
                receipt(entry));
        return NOTHING;
    }

    private ByteBuffer tick(Entry entry, ByteReader in) {
        long number = in.getLong();
        long clockMillis = in.getLong();
        in.atEnd();
        // Ignore a duplicate tick. Two members may have submitted the same tick, each while it was the oldest member.
        if (number == state.store().ticks() + 1) {
            state.store().expiring().ticked();
            state.store().tick(revision(entry));
            state.store().expiring().advanceClock(clockMillis);
            registry.watchers().wake(this);
            List<LockHold> over = state.locks().over(state.store().ticks());
            over.stream().filter(hold -> !hold.isHeld()).forEach(hold -> replyTo(hold, timedOut(hold)));
            release(over, receipt(entry));
            arm();
        }
        return NOTHING;
    }

    private ByteBuffer outage(Entry entry, ByteReader in) {
        long end = in.getLong(1, revision(entry));
        long millis = in.getLong(0, Limits.MILLIS);
        long clockMillis = in.getLong();
        in.atEnd();

        state.store().expiring().reported(entry.sender(), end, millis, clockMillis);
        state.store().expire(revision(entry));
        registry.watchers().wake(this);
        return NOTHING;
    }

    private static Outcome<LockHandle> timedOut(LockHold hold) {
        return new Outcome.Rejected<>(
                DatabaseError.TIMED_OUT, hold + " was not granted before its timeout: another lock still blocks it");
    }

    private ByteBuffer compact(ByteReader in) {
        long revision = in.getLong(0, Long.MAX_VALUE);
        in.atEnd();
        RowStore store = state.store();
        store.history().compact(Math.min(revision, store.revision()));
        store.history().release(registry.watchers().readUpTo());
        return NOTHING;
    }

    private void release(List<LockHold> gone, Receipt at) {
        if (gone.isEmpty()) {
            return;
        }
        LockTable.ReleaseResult passed =
                state.locks().release(gone, at, state.store().ticks());
        // Notify the release listeners before completing the new grants, so that a previous holder at this member
        // learns of its loss first.
        gone.forEach(hold -> registry.releaseListeners().check(this, hold.lock()));
        for (LockHold hold : gone) {
            if (hold.isHeld()) {
                registry.delayedLocks().unused(hold.handle());
            }
        }
        for (LockHold hold : passed.granted()) {
            if (hold.caller.isPresent()) {
                registry.delayedLocks().granted(hold);
            }
            replyTo(hold, new Outcome.Done<>(at, hold.handle()));
        }
        for (LockHold hold : passed.victims()) {
            replyTo(hold, new Outcome.Rejected<>(DatabaseError.DEADLOCK, hold + " would deadlock with other locks"));
        }
        arm();
    }

    private void replyTo(LockHold hold, Outcome<LockHandle> reply) {
        hold.caller.ifPresent(
                caller -> context().complete(() -> registry.orphans().answer(caller, reply)));
        hold.caller = Optional.empty();
    }

    @Override
    public void viewChanged(View view) {
        timeline = view.timeline();
        enter();
        long before = state.revisionAt(view.index() - 1);
        state.locks().followTimeline(view);
        state.store().history().skip(before, state.revisionAt(view.index()));
        if (registry.reaches(this, view)) {
            serve();
        } else if (registry.isVisible(this)) {
            registry.watchers().follow(timeline);
        }
        isOldest = view.oldest().id().equals(self());
        armed = -1;
        overdue = -1;
        List<LockHold> lost = state.locks().of(member -> !view.contains(member));
        if (view.number() == 1) {
            // The group was restored from a backup, so the holders belong to a group that has ended.
            release(lost, new Receipt(epoch, view.index()));
        } else {
            lose(lost, new Receipt(epoch, view.index()));
        }
        if (state.store().removeDeparted(view, state.revisionAt(view.index()))) {
            registry.watchers().wake(this);
        }
        outages.viewChanged(view, state);
        arm();
        if (view.contains(self())) {
            // The member accepts submissions only after its first view has been applied.
            context().execute(() -> {
                registry.delayedLocks().viewChanged(this);
                registry.leaveNotice().viewChanged(this);
            });
        }
    }

    @Override
    public CompletableFuture<?> prepareToLeave() {
        registry.leaveNotice().send(this);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Sets the timer for the next tick of the log's time. The timer fires at once if a tick is overdue. Otherwise only
     * the oldest member sets it, and only if a row, lease or lock has a deadline.
     */
    private void arm() {
        long ticks = state.store().ticks();
        if (overdue == ticks) {
            overdue = -1;
            context().callAfter(0, ticks);
        } else if (isOldest && armed != ticks && armed != ticks + 1 && isTimed()) {
            armed = ticks;
            context().callAfter(TICK_NANOS, ticks);
        }
    }

    private boolean isTimed() {
        return state.store().isExpiring() || state.locks().hasDeadlines();
    }

    @Override
    public void alarm(long token) {
        enter();
        if (token == state.store().ticks() + 1) {
            overdue = token;
        } else if (token == state.store().ticks()) {
            submitTick(token + 1);
        }
    }

    private void submitTick(long number) {
        if (!isOldest || !isTimed()) {
            armed = -1;
            return;
        }
        context().callAfter(RETRY_NANOS, number - 1);
        if (armed != number) {
            armed = number;
            context().callAfter(TICK_NANOS, number);
        }
        // The outcome can be ignored, because the timer submits the tick again until it is in the log.
        context().submit(RequestCodec.tick(number, context().wallClockMillis()), Delivery.ATOMIC);
    }

    @Override
    public boolean isAwaited() {
        return state.locks().all().stream()
                .anyMatch(hold -> hold.caller.filter(caller -> !caller.isDone()).isPresent());
    }

    @Override
    public void stop() {
        registry.delayedLocks().stopWatching();
        for (LockHold hold : new ArrayList<>(state.locks().all())) {
            replyTo(
                    hold,
                    new Outcome.Unknown<>("this incarnation of the member ended while " + hold
                            + " was waiting; a later incarnation does not hold the lock"));
        }
    }

    @Override
    protected Snapshot capture() {
        return new StateSnapshot(state, epoch, null, snapshotBudget());
    }

    @Override
    public Optional<Snapshot> partialSnapshot(Set<String> parts) {
        enter();
        return Optional.of(new StateSnapshot(state, epoch, parts, snapshotBudget()));
    }

    /**
     * Returns the memory budget for writing a snapshot. If 'database.limit.bytes' allows more rows than the node's
     * budget does, that budget no longer reflects the free memory, so the nominal budget is returned instead.
     */
    private MemoryBudget snapshotBudget() {
        MemoryBudget budget = context().memory();
        return state.store().limitBytes() > MemoryShare.STATE.of(budget.heapBytes()) ? MemoryBudget.NOMINAL : budget;
    }

    @Override
    protected DatabaseState read(InputStream in) throws IOException {
        long heap = context().memory().heapBytes();
        return StateSnapshot.FORMAT.read(
                in, content -> new StateReader(content, read -> registry.makeRoom(read, heap)).read());
    }

    @Override
    public boolean supportsHandover() {
        return true;
    }

    @Override
    public void takeOver(Snapshot snapshot) {
        continueWith(((StateSnapshot) snapshot).source());
    }

    @Override
    protected void begin(Optional<DatabaseState> restored) {
        restored.ifPresent(saved -> {
            stop();
            state = saved;
            epoch = saved.epoch();
            armed = -1;
            overdue = -1;
        });
        reportSize();
        if (registry.isVisible(this)) {
            serve();
        }
    }

    private void serve() {
        registry.serve(this);
        registry.watchers().begin(this, timeline);
        registry.orphans().begin(state.locks().all(), self());
        registry.releaseListeners().checkAll(this);
    }
}
