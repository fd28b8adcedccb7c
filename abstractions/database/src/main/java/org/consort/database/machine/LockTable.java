package org.consort.database.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.View;
import org.consort.database.DatabaseError;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.models.DeclinedException;
import org.consort.spi.Timelines;
import org.jspecify.annotations.Nullable;

/**
 * The locks that are held or waited for. The table is the same at every member. Conflicting requests are granted in log
 * order. A request that would close a cycle of owners waiting for each other is refused. Because only a log entry can
 * close a cycle, a deadlock never persists. Accessed only on the group's thread.
 *
 * <p>There is one exception to the order: a request overtakes an earlier request that is itself waiting for a lock of
 * the later request's owner. Queuing behind that earlier request would deadlock.
 *
 * <p>A <em>delayed</em> lock keeps its place, so it blocks other requests as before. For writes, and for its own
 * member, it is no longer held.
 */
final class LockTable {

    /** The maximum number of blocking locks that are reported for one request. */
    static final int MAX_REPORTED_BLOCKERS = 16;

    /**
     * The number of fencing tokens per millisecond of wall-clock time. It allows for 4 million entries a second, and
     * tokens fit into the 53 bits of a JSON number until 2039.
     */
    private static final int TOKENS_PER_MILLI = 1 << 12;
    /** The amount that is added to the token base if a new timeline's start time would not yield a higher base. */
    private static final long BASE_MARGIN = 3_600_000L * TOKENS_PER_MILLI;

    private final NavigableMap<Long, LockHold> holds = new ConcurrentSkipListMap<>();
    private final Semaphores semaphores = new Semaphores();
    private final TreeSet<LockHold> deadlines = new TreeSet<>(
            Comparator.<LockHold>comparingLong(hold -> hold.deadline).thenComparing(hold -> hold));
    /** The waiting requests, by owner. Must never be iterated, because the iteration order is not deterministic. */
    private final Map<Long, Set<LockHold>> waiting = new HashMap<>();

    /**
     * The number of waiting requests whose owner already held a lock when it made the request. Only such requests can
     * be granted out of order.
     */
    private int furtherWaiting;

    /**
     * The number of locks and, below, the total weight of their scopes. Neither count includes the locks in reserved
     * tables.
     */
    private int locks;

    private int scopes;
    private final AtomicLong commonBytes = new AtomicLong();
    private final AtomicLong reservedBytes = new AtomicLong();
    private volatile long tokenBase;
    /** The timeline of the last view, or 0 before the first view. */
    private long timeline;
    /** The cached result of {@code info()}, or null if the locks have changed since it was computed. */
    private @Nullable List<LockInfo> info;

    LockTable() {
        this(0, 0);
    }

    LockTable(long tokenBase, long timeline) {
        this.tokenBase = tokenBase;
        this.timeline = timeline;
    }

    /** See {@link org.consort.database.ExtendedDatabase#tokenBase}. May be called on any thread. */
    long tokenBase() {
        return tokenBase;
    }

    long timeline() {
        return timeline;
    }

    /**
     * Raises the token base if the view starts a new timeline, because a new timeline may reuse log indexes of an
     * earlier one. The base stays the same for the two sides of a partition, which are not ordered and whose timelines
     * have no start time.
     */
    void followTimeline(View view) {
        long base = Timelines.startMillis(view.timeline()) * TOKENS_PER_MILLI;
        if (timeline == 0) {
            tokenBase = base;
        } else if (Timelines.restartsAfter(view, timeline)) {
            tokenBase = base > tokenBase ? base : tokenBase + BASE_MARGIN;
        }
        timeline = view.timeline();
    }

    static Receipt token(long base, Receipt grantedAt) {
        return new Receipt(base + grantedAt.epoch(), base + grantedAt.index());
    }

    /** Returns true if the granted lock is still held. May be called on any thread. */
    boolean isHeld(LockHandle grant) {
        return find(grant).filter(hold -> !hold.isDelayed).isPresent();
    }

    /** Returns the held or delayed lock that a handle refers to. */
    Optional<LockHold> find(LockHandle grant) {
        return find(grant.lock()).filter(hold -> hold.token().equals(Optional.of(grant.token())));
    }

    /** Returns all held and waiting locks, oldest request first. */
    Collection<LockHold> all() {
        return holds.values();
    }

    Optional<LockHold> find(long lock) {
        return Optional.ofNullable(holds.get(lock));
    }

    boolean hasDeadlines() {
        return !deadlines.isEmpty();
    }

    /**
     * Returns the held lock that a handle refers to.
     *
     * @throws DeclinedException if the lock is no longer held, or is held by a member other than {@code by}
     */
    LockHold held(LockHandle grant, MemberId by) {
        LockHold hold = held(grant);
        if (!hold.member().equals(by)) {
            throw new DeclinedException(
                    DatabaseError.STALE_TOKEN, hold + " is not held by " + by + ": request it on this member");
        }
        return hold;
    }

    /**
     * Returns the held lock that a handle refers to, whichever member holds it. Throws a {@code DeclinedException} if
     * the lock is no longer held.
     */
    LockHold held(LockHandle grant) {
        LockHold hold = holds.get(grant.lock());
        if (hold == null || hold.isDelayed || !hold.token().equals(Optional.of(grant.token()))) {
            throw new DeclinedException(
                    DatabaseError.STALE_TOKEN,
                    "lock " + grant.lock() + " with token " + grant.token() + " is no longer held: it was released,"
                            + " its lease expired, or its member left or rejoined; request it again");
        }
        return hold;
    }

    /**
     * Grants a lock request, or queues it if it is blocked.
     *
     * @param waits false to refuse the request if it cannot be granted immediately
     * @throws DeclinedException if the request is refused; the table is then unchanged
     */
    void request(LockHold hold, Receipt at, boolean waits, long ticks) {
        int count = hold.isReserved() ? hold.scopes().get(0).table().reservedLocks : locks;
        if (count >= Limits.LOCKS || !hold.isReserved() && scopes + hold.weight() > Limits.SCOPES) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the group already has " + count
                            + " held or requested locks: try again later, or lock ranges or shorter keys");
        }
        boolean isBlocked = isBlocked(hold);
        if (isBlocked && !waits) {
            throw new DeclinedException(DatabaseError.LOCKED, "blocked by " + blockers(hold, MAX_REPORTED_BLOCKERS));
        }
        if (isBlocked && closesCycle(hold)) {
            throw new DeclinedException(
                    DatabaseError.DEADLOCK,
                    "deadlock: it would wait for " + blockers(hold, MAX_REPORTED_BLOCKERS)
                            + ", which in turn wait for locks that its owner holds: release those, and try again");
        }
        if (!isBlocked) {
            markGranted(hold, at, ticks);
        }
        admit(hold);
    }

    /** See {@link Semaphores#checkPermits}. */
    void checkPermits(LockHold request) {
        semaphores.checkPermits(request);
    }

    /**
     * Returns the locks as the public API presents them. The list is cached until the locks change, unless it has a
     * delay, which changes with each tick.
     */
    List<LockInfo> info(long ticks) {
        List<LockInfo> known = info;
        if (known == null) {
            known = holds.values().stream()
                    .filter(hold -> hold.purpose != LockHold.Purpose.TURN)
                    .map(hold -> info(hold, ticks))
                    .toList();
            info = known.stream().anyMatch(lock -> lock.delay().isPresent()) ? null : known;
        }
        return known;
    }

    Optional<LockInfo> info(long lock, long ticks) {
        return find(lock).filter(hold -> hold.purpose != LockHold.Purpose.TURN).map(hold -> info(hold, ticks));
    }

    private LockInfo info(LockHold hold, long ticks) {
        return new LockInfo(
                hold.lock(),
                hold.owner(),
                hold.member(),
                hold.token(),
                hold.scopes().stream().map(LockScope::scope).toList(),
                hold.isHeld()
                        ? List.of()
                        : blockers(hold, MAX_REPORTED_BLOCKERS).stream()
                                .map(LockHold::lock)
                                .toList(),
                hold.isDelayed
                        ? Optional.of(Duration.ofMillis((hold.deadline - ticks) * Limits.TICK_MILLIS))
                        : Optional.empty());
    }

    /** Adds a held or waiting lock to the table. The lock comes from a new request or from a snapshot. */
    void admit(LockHold hold) {
        info = null;
        holds.put(hold.lock(), hold);
        if (!hold.isHeld()) {
            waiting.computeIfAbsent(hold.owner(), owner -> new TreeSet<>()).add(hold);
            furtherWaiting += hold.isFirstOfOwner() ? 0 : 1;
        }
        count(hold, 1);
        index(hold);
        if (hold.deadline > 0) {
            deadlines.add(hold);
        }
    }

    /** Returns the memory of the locks in the reserved tables, or in the other tables. May be called on any thread. */
    long heapBytes(boolean isReserved) {
        return (isReserved ? reservedBytes : commonBytes).get();
    }

    private void count(LockHold hold, int change) {
        (hold.isReserved() ? reservedBytes : commonBytes).addAndGet(change * LockMemory.bytes(hold));
        hold.scopes().forEach(scope -> scope.table().scopeCount += change);
        if (hold.isReserved()) {
            hold.scopes().get(0).table().reservedLocks += change;
        } else {
            locks += change;
            scopes += change * hold.weight();
        }
    }

    private void index(LockHold hold) {
        if (hold.purpose == LockHold.Purpose.PERMIT) {
            semaphores.add(hold);
        }
        hold.lockedScopes().forEach(scope -> scope.others().add(scope));
    }

    private void unindex(LockHold hold) {
        if (hold.purpose == LockHold.Purpose.PERMIT) {
            semaphores.remove(hold);
        }
        hold.lockedScopes().forEach(scope -> scope.others().remove(scope));
    }

    /** Sets the lease of a lock to this many ticks from now. */
    void renew(LockHold hold, long lease, long ticks) {
        deadlines.remove(hold);
        hold.lease = lease;
        hold.deadline = ticks + lease;
        deadlines.add(hold);
    }

    /** Starts the delay of a held lock. The delay does not extend the lock's lease. */
    void delay(LockHold hold, long ticks) {
        info = null;
        deadlines.remove(hold);
        hold.isDelayed = true;
        hold.deadline = Math.min(ticks + hold.delay, hold.deadline > 0 ? hold.deadline : Long.MAX_VALUE);
        deadlines.add(hold);
    }

    /**
     * The effect of a release on other requests.
     *
     * @param granted requests that are granted now
     * @param victims requests that were removed, because they would have deadlocked
     */
    record ReleaseResult(List<LockHold> granted, List<LockHold> victims) {}

    /** Removes the given locks, and grants the requests that were waiting for them. */
    ReleaseResult release(Collection<LockHold> gone, Receipt at, long ticks) {
        ReleaseResult passed = new ReleaseResult(new ArrayList<>(), new ArrayList<>());
        release(gone, at, ticks, passed);
        return passed;
    }

    private void release(Collection<LockHold> gone, Receipt at, long ticks, ReleaseResult passed) {
        Set<Long> owners = new HashSet<>();
        for (LockHold hold : gone) {
            owners.add(hold.owner());
            holds.remove(hold.lock());
            info = null;
            removeWaiter(hold);
            deadlines.remove(hold);
            count(hold, -1);
            unindex(hold);
        }
        grantUnblocked(waitingFor(gone), at, ticks, passed.granted());
        for (LockHold hold : gone) {
            if (hold.purpose == LockHold.Purpose.PERMIT) {
                grantPermits(hold, at, ticks, passed.granted());
            }
        }
        // A release can cause a deadlock, because an owner's waiting requests may now have to queue behind requests
        // that they previously overtook.
        TreeSet<LockHold> left = waitingOf(owners);
        for (LockHold hold : left) {
            if (!hold.isHeld() && holds.containsKey(hold.lock()) && closesCycle(hold)) {
                passed.victims().add(hold);
                release(List.of(hold), at, ticks, passed);
            }
        }
    }

    private void grantPermits(LockHold gone, Receipt at, long ticks, List<LockHold> granted) {
        for (Optional<LockHold> next = semaphores.next(gone); next.isPresent(); next = semaphores.next(gone)) {
            grant(next.get(), at, ticks);
            granted.add(next.get());
        }
    }

    private void grantUnblocked(TreeSet<LockHold> candidates, Receipt at, long ticks, List<LockHold> granted) {
        TreeSet<LockHold> round = candidates;
        while (!round.isEmpty()) {
            Set<Long> owners = new HashSet<>();
            for (LockHold hold : round) {
                if (!isBlocked(hold)) {
                    grant(hold, at, ticks);
                    granted.add(hold);
                    owners.add(hold.owner());
                }
            }
            // The owners that just got a lock may have other waiting requests, which can now overtake the requests that
            // wait for the new locks.
            round = waitingOf(owners);
        }
    }

    private TreeSet<LockHold> waitingOf(Set<Long> owners) {
        TreeSet<LockHold> requests = new TreeSet<>();
        owners.forEach(owner -> requests.addAll(waiting.getOrDefault(owner, Set.of())));
        return requests;
    }

    /**
     * A key for scopes that conflict with exactly the same other scopes. It includes the index, because a turn and a
     * lock on the same keys have different conflicts.
     */
    private record ScopeKind(LockScopes others, KeyRange range, boolean exclusive) {
        ScopeKind(LockScope scope) {
            this(scope.others(), scope.range(), scope.exclusive());
        }
    }

    /** Returns the waiting requests that may have been blocked only by the given released locks. */
    private TreeSet<LockHold> waitingFor(Collection<LockHold> gone) {
        TreeSet<LockHold> candidates = new TreeSet<>();
        Set<Long> owners = new HashSet<>();
        // Search only once for each kind of scope, because thousands of the removed requests may be for the same row.
        Set<ScopeKind> seen = new HashSet<>();
        for (LockHold hold : gone) {
            for (LockScope scope : hold.lockedScopes()) {
                if (seen.add(new ScopeKind(scope))) {
                    addCandidates(scope, candidates, owners);
                }
            }
        }
        candidates.addAll(waitingOf(owners));
        return candidates;
    }

    /**
     * Collects the requests that may be grantable now that the scope is released, and the owners whose other waiting
     * requests may be grantable.
     */
    private void addCandidates(LockScope scope, Set<LockHold> candidates, Set<Long> owners) {
        Optional<LockHold> holder = scope.others().exclusiveHolder(scope);
        if (holder.isPresent()) {
            owners.add(holder.get().owner());
            return;
        }
        Optional<LockHold> first = scope.others().firstExclusiveWaiter(scope);
        scope.others().anyWaiting(scope, first.map(hold -> hold.lock() + 1).orElse(Long.MAX_VALUE), other -> {
            candidates.add(other.hold());
            return false;
        });
        if (first.isPresent() && furtherWaiting > 0) {
            // Later requests stay blocked by the first exclusive request, unless they have the same owner or it is
            // waiting for a lock of their owner.
            owners.add(first.get().owner());
            for (LockScope wanted : first.get().scopes()) {
                wanted.others().anyHeld(wanted, other -> {
                    owners.add(other.hold().owner());
                    return false;
                });
            }
        }
    }

    /** Returns the locks and requests whose deadline has passed. */
    List<LockHold> over(long ticks) {
        List<LockHold> over = new ArrayList<>();
        for (LockHold hold : deadlines) {
            if (hold.deadline > ticks) {
                break;
            }
            over.add(hold);
        }
        return over;
    }

    /** Returns the locks and requests that have a scope in the given table. */
    List<LockHold> in(Table table) {
        return table.scopeCount == 0
                ? List.of()
                : holds.values().stream()
                        .filter(hold -> hold.scopes().stream().anyMatch(scope -> scope.table() == table))
                        .toList();
    }

    /** Returns the locks and requests of the members that match the predicate. */
    List<LockHold> of(Predicate<MemberId> members) {
        return holds.values().stream()
                .filter(hold -> members.test(hold.member()))
                .toList();
    }

    /**
     * Checks that a row may be written.
     *
     * @param by the lock under which it is written, if any
     * @throws DeclinedException if another owner's lock blocks the write, or the given lock does not cover the row
     */
    void checkWrite(Table table, byte[] key, Optional<LockHold> by) {
        if (by.isEmpty()) {
            if (table.scopes.anyHeldOver(key, scope -> !scope.hold().isDelayed)) {
                throw new DeclinedException(
                        DatabaseError.LOCKED,
                        "the row is locked in table '" + table.name + "': acquire the lock, and write under it");
            }
        } else {
            long owner = by.get().owner();
            if (!table.scopes.anyHeldOver(
                    key, scope -> scope.exclusive() && scope.hold().owner() == owner && !scope.hold().isDelayed)) {
                throw new DeclinedException(
                        DatabaseError.NOT_COVERED,
                        "no exclusive lock of this owner covers the row in table '" + table.name + "'");
            }
        }
    }

    /** Returns the locks that block a request, oldest first, and at most {@code most} of them. */
    List<LockHold> blockers(LockHold hold, int most) {
        if (hold.purpose == LockHold.Purpose.PERMIT) {
            return semaphores.blockers(hold).stream().limit(most).toList();
        }
        TreeSet<LockHold> found = new TreeSet<>();
        for (LockScope scope : hold.scopes()) {
            anyAhead(scope, other -> {
                if (blocks(other, scope)) {
                    found.add(other.hold());
                }
                return found.size() >= most;
            });
        }
        return List.copyOf(found);
    }

    private boolean isBlocked(LockHold hold) {
        if (hold.purpose == LockHold.Purpose.PERMIT) {
            return !semaphores.blockers(hold).isEmpty();
        }
        return hold.scopes().stream().anyMatch(scope -> anyAhead(scope, other -> blocks(other, scope)));
    }

    /**
     * Returns true if the predicate accepts any scope that may block the given scope, that is, a conflicting scope that
     * is held or was requested earlier.
     */
    private static boolean anyAhead(LockScope scope, Predicate<LockScope> such) {
        return scope.others().anyHeld(scope, such)
                || scope.others().anyWaiting(scope, scope.hold().lock(), such);
    }

    private static boolean blocks(LockScope other, LockScope scope) {
        return other.excludes(scope) && (other.hold().isHeld() || !waitsFor(other.hold(), scope.hold()));
    }

    /**
     * Returns true if the request {@code waiting} is blocked by a lock that the owner of the request {@code next}
     * holds.
     */
    private static boolean waitsFor(LockHold waiting, LockHold next) {
        long owner = next.owner();
        return !next.isFirstOfOwner()
                && waiting.scopes().stream()
                        .anyMatch(scope -> scope.others()
                                .anyHeld(scope, other -> other.hold().owner() == owner && other.excludes(scope)));
    }

    private boolean closesCycle(LockHold hold) {
        if (hold.isFirstOfOwner()) {
            // This owner holds no lock yet, so no request waits for it and it cannot be part of a cycle.
            return false;
        }
        Set<Long> seen = new HashSet<>();
        // Search from the newest request first, because it usually waits for all locks that the older requests wait
        // for.
        TreeSet<LockHold> open = new TreeSet<>();
        Consumer<LockHold> reached = blocker -> {
            if (seen.add(blocker.owner())) {
                open.addAll(waiting.getOrDefault(blocker.owner(), Set.of()));
            }
        };
        Map<ScopeKind, Long> searchedUpTo = new HashMap<>();
        blockers(hold, Integer.MAX_VALUE).forEach(reached);
        while (!open.isEmpty() && !seen.contains(hold.owner())) {
            LockHold next = open.last();
            open.remove(next);
            for (LockScope scope : next.scopes()) {
                ScopeKind kind = new ScopeKind(scope);
                if (searchedUpTo.getOrDefault(kind, -1L) < next.lock() && visitBlockers(scope, reached)) {
                    searchedUpTo.put(kind, next.lock());
                }
            }
        }
        return seen.contains(hold.owner());
    }

    /**
     * Visits the locks that block a scope. Returns false if the scope overtakes an earlier conflicting request, which
     * is then not visited.
     */
    private static boolean visitBlockers(LockScope scope, Consumer<LockHold> visitor) {
        boolean[] isInOrder = {true};
        anyAhead(scope, other -> {
            if (blocks(other, scope)) {
                visitor.accept(other.hold());
            } else if (other.excludes(scope)) {
                isInOrder[0] = false;
            }
            return false;
        });
        return isInOrder[0];
    }

    private void removeWaiter(LockHold hold) {
        Set<LockHold> there = waiting.get(hold.owner());
        if (there != null && there.remove(hold)) {
            furtherWaiting -= hold.isFirstOfOwner() ? 0 : 1;
            if (there.isEmpty()) {
                waiting.remove(hold.owner());
            }
        }
    }

    private void grant(LockHold hold, Receipt at, long ticks) {
        info = null;
        removeWaiter(hold);
        deadlines.remove(hold);
        unindex(hold);
        markGranted(hold, at, ticks);
        index(hold);
        if (hold.deadline > 0) {
            deadlines.add(hold);
        }
    }

    private void markGranted(LockHold hold, Receipt at, long ticks) {
        hold.granted(token(tokenBase, at));
        hold.deadline = hold.lease > 0 ? ticks + hold.lease : 0;
    }
}
