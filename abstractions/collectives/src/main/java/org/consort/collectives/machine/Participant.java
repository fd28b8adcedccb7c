package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.Receipt;
import org.consort.Recipient;
import org.consort.RejectedException;
import org.consort.collectives.CollectiveError;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The local member's side of one communicator, from the call of {@link Collectives#join} until the communicator is
 * closed. Runs on the callback thread.
 */
final class Participant {

    private static final int REASON_LIMIT = 200;

    private final Participants node;
    private final String name;
    private final long token;
    private final FailureMode mode;

    /** The outstanding calls, in order. Only the first call is running. */
    private final Deque<LocalCommunicator.Call<?>> calls = new ArrayDeque<>();

    /** The application's current communicator, or null until the ranks are first assigned. */
    private @Nullable LocalCommunicator current;

    /**
     * The communicator that {@code join} returned. This field keeps it reachable after a recovery, because the host
     * holds only a weak reference to it and needs that reference to close it when the application's bundle stops.
     */
    private @Nullable LocalCommunicator first;

    /** The future of a pending call of {@code join} or {@code recover}, or null if there is none. */
    private @Nullable CompletableFuture<Outcome<Communicator>> starting;

    private @Nullable RingTransfer transfer;

    /** Chunks that arrived before this member applied the log entry that starts their transfer. */
    private final List<ByteReader> early = new ArrayList<>();

    private @Nullable ConsortException ended;

    Participant(Participants node, String name, long token, FailureMode mode) {
        this.node = node;
        this.name = name;
        this.token = token;
        this.mode = mode;
    }

    long token() {
        return token;
    }

    private void submit(Command.Type type, Consumer<ByteWriter> body) {
        node.submit(Command.of(type, name, token, body));
    }

    // ---- the application's calls

    void join(int size, CompletableFuture<Outcome<Communicator>> joined) {
        submit(Command.Type.JOIN, body -> body.putInt(size).putByte(mode.ordinal()));
        awaitStart(joined);
    }

    private void awaitStart(CompletableFuture<Outcome<Communicator>> caller) {
        starting = caller;
        caller.whenComplete((result, failure) -> node.execute(this::closeIfCancelled));
    }

    /**
     * Closes the communicator if the caller of {@code join} or {@code recover} has cancelled or otherwise completed the
     * pending future.
     */
    void closeIfCancelled() {
        if (starting != null && starting.isDone()) {
            close();
        }
    }

    void call(LocalCommunicator on, LocalCommunicator.Call<?> call) {
        if (on.failure != null) {
            call.fail(on.failure);
            return;
        }
        calls.add(call);
        if (calls.size() == 1) {
            callNext();
        }
    }

    private void callNext() {
        LocalCommunicator.Call<?> next = calls.peek();
        if (next != null) {
            int limitBytes = Contribution.inlineLimitBytes(
                    node.level(), requireNonNull(current).size());
            Contribution call = Contribution.of(next.operation, next.data, limitBytes);
            submit(call.commandType(), call::write);
        }
    }

    void revoke(LocalCommunicator on, String why) {
        if (on.failure == null && !on.isRevoked) {
            on.isRevoked = true;
            submit(Command.Type.REVOKE, body -> body.putText(why.substring(0, Math.min(why.length(), REASON_LIMIT))));
        }
    }

    void recover(LocalCommunicator from, CompletableFuture<Outcome<Communicator>> recovered) {
        if (ended != null) {
            recovered.complete(ended.outcome());
            return;
        }
        if (from.failure == null) {
            revoke(from, "it has called recover()");
        } else {
            submit(Command.Type.RECOVER, body -> {});
        }
        awaitStart(recovered);
    }

    void close() {
        end(new NotExecutedException(Outcome.Reason.REFUSED, "communicator '" + name + "' is closed"));
    }

    /** Leaves the communicator, and fails all pending operations and any pending {@code join} or {@code recover}. */
    void end(ConsortException why) {
        if (ended != null) {
            return;
        }
        ended = why;
        node.ended(name);
        submit(Command.Type.LEAVE, body -> {});
        if (why instanceof NotExecutedException && !calls.isEmpty()) {
            calls.remove()
                    .fail(new OutcomeUnknownException(
                            why.detail() + "; the operation may have completed at the other members"));
        }
        failCalls(why);
        CompletableFuture<Outcome<Communicator>> caller = starting;
        starting = null;
        if (caller != null) {
            caller.complete(why.outcome());
        }
    }

    private void failCalls(ConsortException why) {
        if (current != null && current.failure == null) {
            current.failure = why;
        }
        endTransfer();
        while (!calls.isEmpty()) {
            calls.remove().fail(why);
        }
    }

    // ---- the group's decisions

    void started(Ranks ranks) {
        current = new LocalCommunicator(node, this, ranks);
        first = first == null ? current : first;
        CompletableFuture<Outcome<Communicator>> caller = requireNonNull(starting);
        starting = null;
        if (!caller.complete(new Outcome.Done<>(Receipt.NONE, current))) {
            close();
        }
    }

    void failed(CollectiveError error, String detail) {
        failCalls(new RejectedException(error, detail));
        if (mode == FailureMode.ABORT) {
            end(new RejectedException(CollectiveError.ABORTED, detail + ". Its mode is ABORT, so join a new one"));
        } else if (starting != null) {
            submit(Command.Type.RECOVER, body -> {});
        }
    }

    void allCalled(Map<Integer, Contribution> all) {
        LocalCommunicator on = requireNonNull(current);
        LocalCommunicator.Call<?> call = calls.element();
        if (all.values().stream().allMatch(Contribution::isInline)) {
            List<ByteBuffer> data = IntStream.range(0, on.size())
                    .mapToObj(rank -> all.containsKey(rank) ? all.get(rank).inline() : new byte[0])
                    .map(ByteBuffer::wrap)
                    .toList();
            call.prepare(call.operation.result(data, on.rank()));
            return;
        }
        revokeIfFails(() -> {
            RingTransfer begun = new RingTransfer(on, call, all, new Link(on));
            transfer = begun;
            begun.begin();
            early.forEach(begun::received);
            early.clear();
        });
    }

    void completed() {
        endTransfer();
        LocalCommunicator.Call<?> call = calls.remove();
        callNext();
        call.succeed();
    }

    // ---- the data of large operations

    /**
     * Handles a chunk of data from another member, and ignores it if it is stale. A chunk never belongs to a future
     * operation, because a sender starts only after this member's call is in the log.
     */
    void received(ByteReader chunk) {
        if (current == null
                || calls.isEmpty()
                || chunk.getLong() != current.ranks.index()
                || chunk.getLong() != current.completedOperations()) {
            return;
        }
        RingTransfer running = transfer;
        if (running == null) {
            early.add(chunk);
        } else {
            revokeIfFails(() -> running.received(chunk));
        }
    }

    private void revokeIfFails(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            endTransfer();
            node.logFailure("communicator '" + name + "' can't process the data of an operation, and is revoked", e);
            revoke(requireNonNull(current), "it can't process the data: " + e);
        }
    }

    private void endTransfer() {
        if (transfer != null) {
            transfer.stop();
        }
        transfer = null;
        early.clear();
    }

    /** Connects a {@code RingTransfer} of a large operation's data to the other members. */
    private final class Link implements RingTransfer.Output {
        private final LocalCommunicator on;

        /** Holds each message in turn. The messenger has copied a message when {@code send} returns. */
        private final ByteWriter message;

        private final int headerBytes;

        Link(LocalCommunicator on) {
            this.on = on;
            this.message = Names.write(new ByteWriter(), name).putLong(on.id()).putLong(on.completedOperations());
            this.headerBytes = message.length();
        }

        @Override
        public void send(int rank, Consumer<ByteWriter> chunk, Consumer<Outcome<Void>> then) {
            message.room(0).position(headerBytes);
            chunk.accept(message);
            Recipient member = node.messenger().to(requireNonNull(on.members().get(rank)));
            Outcome.of(member.send(message.buffer())).thenAccept(outcome -> {
                Runnable next = () -> revokeIfFails(() -> then.accept(outcome));
                boolean isBusy =
                        outcome instanceof Outcome.NotExecuted<?> refusal && refusal.reason() == Outcome.Reason.BUSY;
                node.execute(isBusy ? () -> node.retryLater(next) : next);
            });
        }

        @Override
        public void received() {
            submit(Command.Type.RECEIVED, body -> {});
        }

        @Override
        public void failed(String why) {
            revoke(requireNonNull(current), "it can't send its data: " + why);
        }
    }
}
