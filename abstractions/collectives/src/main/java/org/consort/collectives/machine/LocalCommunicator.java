package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.nio.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.consort.ConsortException;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.collectives.Communicator;
import org.consort.collectives.Reduction;
import org.consort.collectives.machine.Operation.Kind;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Communicator} that the application holds. It checks and copies the arguments on the caller's thread, and
 * hands each call to its participant.
 */
final class LocalCommunicator implements Communicator {

    private static final int CALL_LIMIT = 1024;

    final Ranks ranks;

    /**
     * The reason why no further operation can succeed, or null while the communicator is usable. Accessed only on the
     * callback thread.
     */
    @Nullable
    ConsortException failure;

    /** True if this member has revoked the communicator. Accessed only on the callback thread. */
    boolean isRevoked;

    private final Participants node;
    private final Participant participant;
    private final int rank;
    private final AtomicLong completed = new AtomicLong();
    private final AtomicInteger outstanding = new AtomicInteger();
    private final AtomicLong outstandingBytes = new AtomicLong();
    private final AtomicReference<@Nullable CompletableFuture<Communicator>> recovered = new AtomicReference<>();

    /** A call of an operation that has not completed yet. Used on the callback thread. */
    final class Call<R> {
        final Operation operation;

        /** This member's copy of the caller's data. A reduction modifies it in place, and it may become the result. */
        final Elements data;

        private final Function<List<Elements>, R> decoder;
        private final CompletableFuture<R> future = node.future();
        private @Nullable R result;
        private volatile boolean isAnswered;

        private Call(Operation operation, Elements data, Function<List<Elements>, R> decoder) {
            this.operation = operation;
            this.data = data;
            this.decoder = decoder;
        }

        /** Keeps the result until the group has decided the outcome. */
        void prepare(List<Elements> arrays) {
            result = decoder.apply(arrays);
        }

        void succeed() {
            answer();
            completed.incrementAndGet();
            if (!future.complete(result)) {
                giveUp();
            }
        }

        void fail(ConsortException why) {
            answer();
            future.completeExceptionally(why);
        }

        private void giveUp() {
            revoke("a caller has given up waiting for " + operation);
        }

        private void answer() {
            isAnswered = true;
            outstanding.decrementAndGet();
            outstandingBytes.addAndGet(-data.length());
        }
    }

    LocalCommunicator(Participants node, Participant participant, Ranks ranks) {
        this.node = node;
        this.participant = participant;
        this.ranks = ranks;
        this.rank = ranks.rankOf(node.self());
    }

    @Override
    public long id() {
        return ranks.index();
    }

    @Override
    public long completedOperations() {
        return completed.get();
    }

    @Override
    public int rank() {
        return rank;
    }

    @Override
    public int size() {
        return ranks.size();
    }

    @Override
    public Map<Integer, MemberId> members() {
        return ranks.members();
    }

    @Override
    public Set<Integer> newRanks() {
        return ranks.newRanks();
    }

    @Override
    @SuppressWarnings("NullAway") // The result is null, which is the only value of Void.
    public CompletableFuture<Void> barrier() {
        return call(new Operation(Kind.BARRIER, ElementType.BYTE, Reduction.SUM, 0), new byte[0], arrays -> null);
    }

    @Override
    public <A> CompletableFuture<A> broadcast(A data, int root) {
        return single(Kind.BROADCAST, data, Reduction.SUM, root);
    }

    @Override
    public <A> CompletableFuture<A> scatter(A data, int root) {
        return single(Kind.SCATTER, data, Reduction.SUM, root);
    }

    @Override
    public <A> CompletableFuture<List<A>> gather(A data, int root) {
        return list(Kind.GATHER, data, root);
    }

    @Override
    public <A> CompletableFuture<List<A>> allGather(A data) {
        return list(Kind.ALL_GATHER, data, 0);
    }

    @Override
    public <A> CompletableFuture<A> reduce(A data, Reduction reduction, int root) {
        return single(Kind.REDUCE, data, reduction, root);
    }

    @Override
    public <A> CompletableFuture<A> allReduce(A data, Reduction reduction) {
        return single(Kind.ALL_REDUCE, data, reduction, 0);
    }

    private <A> CompletableFuture<A> single(Kind kind, A data, Reduction reduction, int root) {
        Operation operation = new Operation(
                kind, ElementType.of(requireNonNull(data, "data")), requireNonNull(reduction, "reduction"), root);
        Function<Elements, A> decoder = decoder(data);
        return call(operation, data, arrays -> decoder.apply(arrays.get(0)));
    }

    private <A> CompletableFuture<List<A>> list(Kind kind, A data, int root) {
        Operation operation = new Operation(kind, ElementType.of(requireNonNull(data, "data")), Reduction.SUM, root);
        Function<Elements, A> decoder = decoder(data);
        return call(operation, data, arrays -> arrays.stream().map(decoder).toList());
    }

    @SuppressWarnings("unchecked") // The result has the type of the data.
    private static <A> Function<Elements, A> decoder(A data) {
        boolean isBuffer = data instanceof Buffer;
        return elements -> (A) elements.as(isBuffer);
    }

    private <R> CompletableFuture<R> call(Operation operation, Object data, Function<List<Elements>, R> decoder) {
        if (operation.hasRoot() && !members().containsKey(operation.root())) {
            throw new IllegalArgumentException("invalid root " + operation.root() + ": the ranks with a member are "
                    + members().keySet());
        }
        boolean isIgnored =
                (operation.kind() == Kind.BROADCAST || operation.kind() == Kind.SCATTER) && rank != operation.root();
        Optional<String> refusal = awaitRoom(isIgnored ? 0 : operation.type().length(data));
        // Revoke the whole communicator. If only this call failed, this member's next call would be matched with the
        // other members' calls of the failed operation.
        refusal.ifPresent(this::revoke);
        Call<R> call = new Call<>(
                operation,
                isIgnored || refusal.isPresent() ? operation.noElements() : Elements.copyOf(operation.type(), data),
                decoder);
        outstanding.incrementAndGet();
        outstandingBytes.addAndGet(call.data.length());
        node.execute(() -> participant.call(this, call));
        call.future.whenComplete((result, thrown) -> {
            if (!call.isAnswered) {
                call.giveUp();
            }
        });
        return call.future;
    }

    /** Waits until a call with this much data fits. Returns the reason if it does not. */
    private Optional<String> awaitRoom(int bytes) {
        Optional<String> tooLarge = tooLarge(bytes);
        if (tooLarge.isPresent() || hasRoom(bytes)) {
            return tooLarge;
        }
        CompletableFuture<Boolean> room = node.waitForRoom(() -> hasRoom(bytes)
                ? CompletableFuture.completedFuture(true)
                : ValueFuture.failed(new Outcome.NotExecuted<>(
                        Outcome.Reason.BUSY, "communicator " + id() + " has too many outstanding operations")));
        return room.isCompletedExceptionally()
                ? Optional.of("it has more than " + CALL_LIMIT + " outstanding operations, or they have more than "
                        + node.dataLimitBytes() + " bytes: wait for earlier ones")
                : Optional.empty();
    }

    private boolean hasRoom(int bytes) {
        return outstanding.get() < CALL_LIMIT && outstandingBytes.get() + bytes <= node.dataLimitBytes();
    }

    /** Returns the reason if this node's heap is too small for an operation's data or result. */
    Optional<String> tooLarge(long bytes) {
        return bytes <= node.dataLimitBytes()
                ? Optional.empty()
                : Optional.of("an operation has " + bytes + " bytes, but its heap allows " + node.dataLimitBytes()
                        + ": use several operations, or larger heaps");
    }

    @Override
    public void revoke(String why) {
        requireNonNull(why, "why");
        node.execute(() -> participant.revoke(this, why));
    }

    @Override
    public CompletableFuture<Communicator> recover() {
        CompletableFuture<Outcome<Communicator>> next = node.future();
        if (recovered.compareAndSet(null, ValueFuture.of(next))) {
            node.execute(() -> participant.recover(this, next));
        }
        return requireNonNull(recovered.get());
    }

    @Override
    public void close() {
        node.execute(participant::close);
    }

    @Override
    public String toString() {
        return "rank " + rank + " of " + members();
    }
}
