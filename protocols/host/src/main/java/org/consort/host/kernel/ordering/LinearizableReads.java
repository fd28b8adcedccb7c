package org.consort.host.kernel.ordering;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.Receipt;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.protocol.Protocol;

/**
 * Provides the read points for linearizable reads, which have to see everything that the group has acknowledged. It
 * asks the protocol for an index at which this member's state is recent enough, or orders an empty barrier entry if the
 * protocol can't provide an index. All reads that are waiting at the end of a duty cycle share one request. No read
 * waits longer than {@code read.timeout.ms}.
 */
public final class LinearizableReads implements MembershipListener {

    /** The maximum number of pending reads. Further reads are rejected. */
    private static final int LIMIT = 1 << 16;

    /**
     * The usual maximum number of requests in flight. It is two, so that a read that arrives during one request need
     * not wait for that request's answer.
     */
    private static final int REQUESTS_LIMIT = 2;

    /**
     * The time after which a further request is sent if answers are slow. Otherwise a lease could expire between two
     * answers.
     */
    private static final long PATIENCE_NANOS = 50_000_000L;

    private static final int SLOW_REQUESTS_LIMIT = 16;

    /**
     * A read that waits for its read point.
     *
     * @param askedNanos when the read was requested, by the environment's clock, which never stops
     */
    private record PendingRead(Consumer<Outcome<Receipt>> then, long untilNanos, long askedNanos) {}

    private final MemberContext context;
    private final GroupState state;
    private final Epochs epochs;
    private final SubmissionQueue submissions;
    private final long timeoutNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private List<Consumer<Outcome<Receipt>>> fresh = new ArrayList<>();
    private Outcome.NotExecuted<?> refusal =
            new Outcome.NotExecuted<>(Reason.NOT_A_MEMBER, "this node is not in the group yet");
    private boolean open;
    private int taken;
    private final Deque<PendingRead> waiting = new ArrayDeque<>();
    private final Map<Long, List<PendingRead>> asked = new LinkedHashMap<>();
    private final Map<Long, List<PendingRead>> ordered = new LinkedHashMap<>();
    private final List<PendingRead> ready = new ArrayList<>();
    private long tokens;
    private long requestedNanos;
    private volatile long confirmedNanos = Long.MIN_VALUE;

    public LinearizableReads(MemberContext context, GroupState state, Epochs epochs, SubmissionQueue submissions) {
        this.context = context;
        this.state = state;
        this.epochs = epochs;
        this.submissions = submissions;
        this.timeoutNanos = context.settings().timing().readNanos();
    }

    /**
     * Like {@link #ask}, but returns a future for users, which is completed on the callback thread. A rejection may
     * complete it immediately.
     */
    public CompletableFuture<Outcome<Receipt>> point() {
        CompletableFuture<Outcome<Receipt>> future =
                context.executors().callbacks().future();
        ask(outcome -> {
            if (outcome instanceof Outcome.NotExecuted) {
                future.complete(outcome);
            } else {
                context.executors().callbacks().complete(() -> future.complete(outcome));
            }
        });
        return future;
    }

    /**
     * Requests a read point. The callback runs on the group's thread once this member has applied everything that was
     * acknowledged before this call. If that is impossible, the callback gets a rejection: immediately on the calling
     * thread, or later on the callback thread. May be called from any thread.
     */
    public void ask(Consumer<Outcome<Receipt>> then) {
        boolean wake = false;
        Outcome.NotExecuted<?> refused = null;
        lock.lock();
        try {
            if (!open) {
                refused = refusal;
            } else if (taken == LIMIT) {
                refused = new Outcome.NotExecuted<>(Reason.BUSY, LIMIT + " reads are already waiting; try again later");
            } else {
                taken++;
                wake = fresh.isEmpty();
                fresh.add(then);
            }
        } finally {
            lock.unlock();
        }
        if (refused != null) {
            then.accept(refused.asFailure());
        } else if (wake) {
            // A task would end the member's idle state, although the protocol may answer without sending a frame.
            context.wakeUp();
        }
    }

    @Override
    public void caughtUp() {
        open();
    }

    @Override
    public void joined(View view) {
        open();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        resendRequests();
    }

    /**
     * Starts accepting reads. Called when this node is in the group, or is only waiting for the view that contains it.
     */
    private void open() {
        lock.lock();
        try {
            open = true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends one request to the protocol for all waiting reads, unless too many requests are in flight. Returns false if
     * there was nothing to ask for.
     */
    public boolean ask(long nowNanos) {
        take(nowNanos);
        Protocol protocol = epochs.protocolOrNull();
        if (protocol == null || waiting.isEmpty() || state.excluded().isPresent()) {
            return false;
        }
        if (asked.size() + ordered.size()
                < (nowNanos - requestedNanos < PATIENCE_NANOS ? REQUESTS_LIMIT : SLOW_REQUESTS_LIMIT)) {
            requestedNanos = nowNanos;
            long token = ++tokens;
            List<PendingRead> all = new ArrayList<>(waiting);
            waiting.clear();
            asked.put(token, all);
            context.counters().add(Count.READS_ASKED);
            if (!protocol.readIndex(token, nowNanos)) {
                asked.remove(token);
                order(token, all);
            }
        }
        return true;
    }

    private void take(long nowNanos) {
        lock.lock();
        try {
            long askedNanos = fresh.isEmpty() ? 0 : context.environment().nanoTime();
            for (Consumer<Outcome<Receipt>> then : fresh) {
                waiting.add(new PendingRead(then, nowNanos + timeoutNanos, askedNanos));
            }
            fresh.clear();
        } finally {
            lock.unlock();
        }
    }

    private void order(long token, List<PendingRead> all) {
        ordered.put(token, all);
        submissions
                .submit(Entries.BARRIER, Entries.MESSAGE_TARGET, ByteBuffer.allocate(0), Delivery.ATOMIC)
                .thenAccept(outcome -> context.execute(() -> ordered(token, outcome)));
    }

    private void ordered(long token, Outcome<?> outcome) {
        List<PendingRead> all = ordered.remove(token);
        if (all == null) {
            return;
        }
        if (outcome instanceof Outcome.Done) {
            ready.addAll(all);
        } else if (outcome instanceof Outcome.NotExecuted<?> rejected) {
            all.forEach(ask -> reject(ask, rejected));
        } else {
            waiting.addAll(all);
        }
    }

    /**
     * Marks the reads of a request as ready. It is called from within the protocol, so the readers are only called back
     * after the protocol has returned.
     */
    public void readable(long token) {
        List<PendingRead> all = asked.remove(token);
        if (all != null) {
            ready.addAll(all);
        }
    }

    /** Completes the pending linearizable reads for which this member's state is now up to date. */
    public void completeReady() {
        if (ready.isEmpty()) {
            return;
        }
        Receipt position = new Receipt(epochs.number(), state.lastIndex());
        Outcome<Receipt> upTo = new Outcome.Done<>(position, position);
        List<PendingRead> now = List.copyOf(ready);
        ready.clear();
        confirmedNanos = Math.max(confirmedNanos, now.get(now.size() - 1).askedNanos());
        now.forEach(ask -> answer(ask, upTo));
    }

    /** See {@link org.consort.GroupSpi#sinceConfirmed}. May be called from any thread. */
    public Optional<Duration> sinceConfirmed() {
        long nanos = confirmedNanos;
        return nanos == Long.MIN_VALUE
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(context.environment().nanoTime() - nanos));
    }

    /**
     * Moves the unanswered reads back to the queue after a new epoch has begun, because the previous epoch's instance
     * no longer answers its requests.
     */
    private void resendRequests() {
        List<PendingRead> all = new ArrayList<>();
        asked.values().forEach(all::addAll);
        asked.clear();
        all.addAll(waiting);
        waiting.clear();
        waiting.addAll(all);
    }

    /** Rejects reads that have waited too long. */
    public void tick(long nowNanos) {
        List<PendingRead> late = new ArrayList<>();
        waiting.removeIf(ask -> isLate(ask, nowNanos, late));
        asked.values().forEach(all -> all.removeIf(ask -> isLate(ask, nowNanos, late)));
        ordered.values().forEach(all -> all.removeIf(ask -> isLate(ask, nowNanos, late)));
        if (!late.isEmpty()) {
            String why = state.stalled();
            Outcome.NotExecuted<?> blocked = new Outcome.NotExecuted<>(
                    Reason.BLOCKED,
                    "no answer within read.timeout.ms"
                            + (why.isEmpty() ? "; too few members can be reached, or they are slow" : ": " + why));
            late.forEach(ask -> reject(ask, blocked));
        }
    }

    private static boolean isLate(PendingRead ask, long nowNanos, List<PendingRead> late) {
        return nowNanos >= ask.untilNanos() && late.add(ask);
    }

    /** Rejects all waiting reads and all new reads, because the member has ended. */
    public void close(String why) {
        Outcome.NotExecuted<?> rejected = new Outcome.NotExecuted<>(Reason.NOT_A_MEMBER, why);
        lock.lock();
        try {
            open = false;
            refusal = rejected;
        } finally {
            lock.unlock();
        }
        take(context.now());
        resendRequests();
        List<PendingRead> all = new ArrayList<>(waiting);
        ordered.values().forEach(all::addAll);
        all.addAll(ready);
        waiting.clear();
        ordered.clear();
        ready.clear();
        all.forEach(ask -> reject(ask, rejected));
    }

    private void answer(PendingRead ask, Outcome<Receipt> outcome) {
        release();
        ask.then().accept(outcome);
    }

    /**
     * Rejects a read on the callback thread, because the stages that a user has chained to the future may block, and
     * the group's thread must not block.
     */
    private void reject(PendingRead ask, Outcome.NotExecuted<?> rejected) {
        release();
        context.executors().callbacks().complete(() -> ask.then().accept(rejected.asFailure()));
    }

    private void release() {
        lock.lock();
        try {
            taken--;
        } finally {
            lock.unlock();
        }
    }
}
