package org.consort.memory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Receipt;
import org.consort.RejectedException;
import org.consort.spi.Blocking;
import org.consort.spi.ValueFuture;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.BarrierParty;
import org.consort.spi.memory.MemoryBackend;
import org.consort.spi.memory.ReleasedWrites;

/**
 * One thread's access to the shared memory. A session owns a <em>write set</em>: the writes that it has not released
 * yet. Other sessions, even on the same node, see these writes only after a release. Use a session from one thread at a
 * time. Its futures complete on the callback thread.
 *
 * <p>The write set survives view changes, rejoins and updates of the model's bundle, but is lost when the process ends.
 * If a release succeeds, every member gets its writes as one entry. If it is rejected or not executed, the writes stay
 * in the write set, to be released again or {@linkplain #discard discarded}. If its outcome is unknown, the writes are
 * removed from the write set; read the bytes to find out whether they were applied.
 *
 * <p>The requests of a session appear in the log in the order in which the session made them, even if you do not wait
 * between requests. An acquire or a volatile read waits for the outcomes of all earlier requests of the session.
 */
public final class Session {

    /**
     * The maximum size of a session's unreleased writes and pending releases, in bytes. Each run of consecutive bytes
     * counts 12 bytes extra.
     */
    public static final int MAX_WRITE_SET_BYTES = 4 << 20;

    private static final Pattern BARRIER_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * The time and the log index at which this member's replica was last confirmed to be up to date. {@code ever} is
     * false until the first confirmation.
     */
    private record Confirmed(boolean ever, long index, long nanos) {}

    private final Memory memory;
    private final MemoryBackend backend;
    private final LongSupplier nanoTime;
    private final BarrierParty party = new BarrierParty();
    private final StoreBuffer own = new StoreBuffer();
    private final PendingReplies replies = new PendingReplies();
    /**
     * The pending barrier arrivals that were submitted after a release had completed. Each key is the future that the
     * caller waits on, and its value is the future of the arrival itself.
     */
    private final Map<CompletableFuture<?>, CompletableFuture<?>> arrivals = new ConcurrentHashMap<>();

    /** The most recent confirmation that the replica was up to date. Written on the callback thread. */
    private volatile Confirmed confirmed = new Confirmed(false, 0, 0);

    private Session(Memory memory, LongSupplier nanoTime) {
        if (!(memory instanceof MemoryBackend implementation)) {
            throw new IllegalArgumentException(memory.getClass().getName()
                    + " does not implement MemoryBackend: use the object that group.get(Memory.class) returns");
        }
        this.memory = memory;
        this.backend = implementation;
        this.nanoTime = nanoTime;
    }

    /** Creates a session. */
    public static Session on(Memory memory) {
        return on(memory, System::nanoTime);
    }

    /**
     * Creates a session with its own clock.
     *
     * @param nanoTime the clock for {@link StalenessBound#within}
     */
    public static Session on(Memory memory, LongSupplier nanoTime) {
        return new Session(memory, nanoTime);
    }

    /** Returns a handle for accessing the named region through this session. The region does not have to exist yet. */
    public Region region(String name) {
        return new Region(this, name);
    }

    /**
     * Publishes the write set as one entry, and returns the entry's index. If there is nothing to publish, no entry is
     * needed: the call waits for the pending releases of this session, and fails with the first of their failures.
     */
    public CompletableFuture<Long> release() {
        own.absorb();
        return ValueFuture.of(own.waiting().isEmpty() ? releaseAll() : publishWrites());
    }

    /** Publishes the write set. The result is a success only if all pending releases also succeed. */
    private CompletableFuture<Outcome<Long>> releaseAll() {
        own.absorb();
        List<CompletableFuture<Outcome<Long>>> pending = own.pendingReplies();
        CompletableFuture<Outcome<Long>> all =
                own.waiting().isEmpty() ? Outcome.of(acquire()).thenApply(Session::index) : publishWrites();
        for (CompletableFuture<Outcome<Long>> reply : pending) {
            all = all.thenCombine(reply, (later, earlier) -> earlier.isDone() ? later : earlier);
        }
        return all;
    }

    private CompletableFuture<Outcome<Long>> publishWrites() {
        return Outcome.of(publish(Optional.empty(), nothing -> 0L)).thenApply(Session::index);
    }

    /**
     * Returns a future that completes when all earlier requests of this session have completed. Later reads see at
     * least the state at that point.
     */
    public CompletableFuture<Receipt> acquire() {
        return ValueFuture.of(ordered().thenApply(decided -> here(memory.position())));
    }

    /**
     * Returns a future that completes when this member's replica contains everything that was acknowledged or read
     * anywhere before the call, and all earlier requests of this session have completed.
     */
    public CompletableFuture<Receipt> sync() {
        long nanos = nanoTime.getAsLong();
        CompletableFuture<?> ordered = ordered();
        CompletableFuture<Outcome<Receipt>> latest = ordered.isDone()
                ? Outcome.of(memory.sync())
                : ordered.thenCompose(decided -> Outcome.of(memory.sync()));
        return ValueFuture.of(latest.thenApply(reply -> {
            if (reply instanceof Outcome.Done<Receipt> done) {
                confirm(new Confirmed(true, done.receipt().index(), nanos));
            }
            return reply;
        }));
    }

    /** Like {@link #sync}, but completes immediately if this member's replica already meets the bound. */
    public CompletableFuture<Receipt> syncIfStale(StalenessBound bound) {
        Receipt position = memory.position();
        return isMet(bound, position) ? ValueFuture.of(completed(here(position))) : sync();
    }

    /**
     * Releases the write set and then, if this release and all pending releases of this session succeed, waits at a
     * barrier; see {@link Memory#awaitBarrier}. A party that passes sees everything that the other parties released
     * before they arrived.
     *
     * <p>After {@link MemoryError#PARTY_LEFT}, no barrier rejects this session for the same departure again. So the
     * next call waits for a replacement for as long as it takes, or until another member leaves.
     *
     * @throws IllegalArgumentException if the name or the number of parties is invalid; then nothing is released
     */
    public CompletableFuture<BarrierResult> awaitBarrier(String name, int parties) {
        if (!BARRIER_NAME.matcher(name).matches() || parties < 1 || parties > BarrierResult.MAX_PARTIES) {
            throw new IllegalArgumentException("barrier '" + PlainText.line(name) + "' of " + parties
                    + " parties: use 1 to " + BarrierResult.MAX_PARTIES
                    + " parties, and a name of 1 to 64 letters, digits, '.', '_' and '-'");
        }
        // First withdraw the earlier arrivals whose callers have stopped waiting. This method may be called from a
        // completion stage that runs before the stage that propagates the cancellation.
        arrivals.forEach((passed, arrival) -> {
            if (passed.isDone()) {
                arrival.cancel(false);
            }
        });
        CompletableFuture<Outcome<Long>> release = releaseAll();
        if (release.isDone() && Blocking.join(release).isDone()) {
            return awaitAsParty(name, parties);
        }
        CompletableFuture<Outcome<BarrierResult>> passed = release.newIncompleteFuture();
        release.thenAccept(released -> {
                    if (!released.isDone()) {
                        passed.complete(released.asFailure());
                    } else if (!passed.isDone()) {
                        arrive(name, parties, passed);
                    }
                })
                .whenComplete((arrived, failure) -> {
                    if (failure != null) {
                        passed.completeExceptionally(failure);
                    }
                });
        return ValueFuture.of(passed);
    }

    // The backend's package must not depend on this package, so its method can't declare the result type.
    @SuppressWarnings("unchecked")
    private CompletableFuture<BarrierResult> awaitAsParty(String name, int parties) {
        return (CompletableFuture<BarrierResult>) backend.awaitBarrier(name, parties, party);
    }

    private void arrive(String name, int parties, CompletableFuture<Outcome<BarrierResult>> passed) {
        CompletableFuture<Outcome<BarrierResult>> arrival = Outcome.of(awaitAsParty(name, parties));
        arrivals.put(passed, arrival);
        arrival.thenAccept(reply -> party.reply(passed, reply));
        passed.whenComplete((reply, gaveUp) -> {
            arrival.cancel(false);
            arrivals.remove(passed);
        });
    }

    /**
     * Discards all unreleased writes. Pending releases continue, and their writes return to the write set if they are
     * rejected.
     */
    public void discard() {
        own.absorb();
        own.discard();
        own.absorb();
    }

    /**
     * Returns the approximate size, in bytes, of the log entry that would publish the write set, or 0 if there is
     * nothing to release.
     */
    public long unreleasedBytes() {
        own.absorb();
        return own.waiting().cost();
    }

    // Package-private methods for Region.

    Memory memory() {
        return memory;
    }

    MemoryBackend backend() {
        return backend;
    }

    StoreBuffer own() {
        return own;
    }

    boolean hasRoom(int bytes) {
        return own.cost() + bytes + DirtyLines.RUN_BYTES * (bytes / DirtyLines.LINE_BYTES + 2L) <= MAX_WRITE_SET_BYTES;
    }

    void checkRoom(int bytes) {
        if (!hasRoom(bytes)) {
            own.absorb();
            if (!hasRoom(bytes)) {
                throw full(bytes);
            }
        }
    }

    private RejectedException full(int bytes) {
        return new RejectedException(
                MemoryError.LIMIT,
                "the session has written " + own.cost() + " bytes that are unreleased or undecided, and " + bytes
                        + " more would exceed its limit: release them, and wait for the result");
    }

    /** Publishes the write set as one log entry, optionally followed by an atomic operation in the same entry. */
    <T> CompletableFuture<T> publish(Optional<AtomicOperation> atomic, Function<Long, T> value) {
        own.absorb();
        PendingRelease pending = own.publish(atomic);
        CompletableFuture<Outcome<Long>> reply;
        try {
            reply = Outcome.of(backend.publish(pending));
        } catch (RuntimeException e) {
            pending.settle(ReleasedWrites.Fate.RETURNED);
            pending.reply(CompletableFuture.failedFuture(e));
            throw e;
        }
        pending.reply(reply);
        if (!reply.isDone()) {
            replies.add(reply);
        } else if (pending.fate() == ReleasedWrites.Fate.OPEN) {
            // Rejected before it was submitted, for example while the model's bundle is being updated.
            pending.settle(ReleasedWrites.Fate.RETURNED);
        }
        return ValueFuture.of(reply.thenApply(told -> told.map(value)));
    }

    /** Returns a future that completes when all requests that this session has submitted so far have completed. */
    CompletableFuture<?> ordered() {
        return replies.all().orElseGet(() -> completed(true));
    }

    /**
     * Returns a completed future of this group. Futures that depend on it throw an exception if one of the group's
     * callbacks waits for them.
     */
    private <T> CompletableFuture<T> completed(T value) {
        // Do not use the backend's future itself, because it has already failed if the model's bundle is being updated.
        CompletableFuture<T> future = backend.future().newIncompleteFuture();
        future.complete(value);
        return future;
    }

    private boolean isMet(StalenessBound bound, Receipt position) {
        if (bound instanceof StalenessBound.Seen seen) {
            return position.index() >= seen.receipt().index();
        }
        Confirmed last = confirmed;
        if (bound instanceof StalenessBound.Age age) {
            return last.ever()
                    && nanoTime.getAsLong() - last.nanos() <= age.age().toNanos();
        }
        return last.ever() && position.index() - last.index() <= ((StalenessBound.Behind) bound).entries();
    }

    private void confirm(Confirmed now) {
        if (!confirmed.ever() || now.nanos() - confirmed.nanos() > 0) {
            confirmed = now;
        }
    }

    private static Outcome<Receipt> here(Receipt position) {
        return new Outcome.Done<>(position, position);
    }

    /**
     * Converts a successful outcome to one whose value is the log index at which the request was executed. A failure is
     * returned unchanged.
     */
    static Outcome<Long> index(Outcome<?> reply) {
        return reply instanceof Outcome.Done<?> done
                ? new Outcome.Done<>(done.receipt(), done.receipt().index())
                : reply.asFailure();
    }
}
