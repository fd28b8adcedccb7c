package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.consort.ConsortException;
import org.consort.Delivery;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.spi.model.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests of this node's callers to the log or to an object, and completes their futures. May be used on
 * any thread.
 */
final class CallRouter {

    private final ServicesStateMachine machine;
    private final LocalRegistry registry;
    private final DirectCalls direct;

    /**
     * The requests that are queued for the group's thread. They are tracked here so that they can be failed, because
     * that thread drops its tasks if the state machine stops.
     */
    private final Set<PendingCall> localRequests = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    CallRouter(ServicesStateMachine machine, LocalRegistry registry) {
        this.machine = machine;
        this.registry = registry;
        this.direct = new DirectCalls(machine);
    }

    DirectCalls direct() {
        return direct;
    }

    /**
     * Removes and returns the pending call that belongs to an entry, if the caller is at this member. Must be called on
     * the group's thread.
     */
    Optional<PendingCall> caller(Entry entry, long token) {
        return entry.isLocal() ? registry.callers().take(token) : Optional.empty();
    }

    /** Submits a log entry that requests a checkpoint of the caller's service. */
    void checkpoint(PendingCall caller) {
        order(caller, token -> EntryCodec.checkpoint(caller.service(), token));
    }

    /** Submits a log entry that removes the caller's service and its state. */
    void remove(PendingCall caller) {
        order(caller, token -> EntryCodec.remove(caller.service(), token));
    }

    /** See {@link org.consort.service.Services#promote}. */
    void promote(PendingCall caller) {
        order(caller, token -> EntryCodec.promote(caller.service(), token));
    }

    /** See {@link org.consort.service.Services#acceptReplay}. */
    void acceptReplay(PendingCall caller) {
        localRequests.add(caller);
        machine.context().execute(() -> {
            if (!localRequests.remove(caller)) {
                return;
            } else if (machine.service(caller.service()).isPresent()
                    && machine.localReplica(caller.service()).acceptReplay()) {
                answer(caller, new byte[0]);
            } else {
                fail(
                        caller,
                        new NotExecutedException(
                                Outcome.Reason.REFUSED,
                                "this node has no object of service '" + caller.service()
                                        + "' whose replay has to be accepted"));
            }
        });
        if (stopped.isDone()) {
            failLocalRequests();
        }
    }

    private void failLocalRequests() {
        for (PendingCall caller : localRequests) {
            if (localRequests.remove(caller)) {
                fail(caller, new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, "this member has stopped"));
            }
        }
    }

    /** Submits a call. If no object serves yet but this node's object is about to, the call waits until it does. */
    void submit(PendingCall caller, String encoding, byte[] request) {
        Optional<RegisteredObject> awaited =
                registry.registered(caller.service()).filter(RegisteredObject::isAwaited);
        if (awaited.isEmpty()) {
            route(caller, encoding, request);
        } else if (!awaited.get().whenLive(() -> route(caller, encoding, request), stopped)) {
            fail(
                    caller,
                    new NotExecutedException(
                            Outcome.Reason.BUSY,
                            "too many calls are waiting for service '" + caller.service()
                                    + "' to become ready; try again later"));
        }
    }

    private void route(PendingCall caller, String encoding, byte[] request) {
        direct.call(
                caller,
                encoding,
                request,
                () -> machine.service(caller.service())
                        .filter(service -> !caller.blocks() && machine.level() >= Levels.STAMPED_CALLS)
                        .ifPresentOrElse(
                                service -> service.retries().submit(caller, encoding, request),
                                () -> order(caller, encoding, request, CallRounds.NONE)));
    }

    /** Submits a call to the log, in the given {@linkplain CallRounds round}. */
    void order(PendingCall caller, String encoding, byte[] request, long round) {
        order(
                caller,
                token -> machine.level() < Levels.STAMPED_CALLS
                        ? EntryCodec.call(token, caller, encoding, request)
                        : EntryCodec.stampedCall(
                                machine.context().wallClockMillis(), round, token, caller, encoding, request));
    }

    private void order(PendingCall caller, LongFunction<ByteBuffer> entry) {
        long token = registry.callers().add(caller);
        machine.context()
                .submit(entry.apply(token), Delivery.ATOMIC)
                // If the call has reached the log, the state machine has already taken the pending call, and this
                // callback does nothing.
                .thenAccept(outcome -> registry.callers()
                        .take(token)
                        .ifPresent(left -> left.result().completeExceptionally(counted(failure(outcome)))));
    }

    private static ConsortException failure(Outcome<ByteBuffer> outcome) {
        return outcome instanceof Outcome.Failure<?> failure
                ? failure.exception()
                : new OutcomeUnknownException(outcome.toString());
    }

    /** Fails the caller, if it is at this member, of a request that the state machine has refused. */
    void refuse(Optional<PendingCall> caller, long token, EntryCodec.Refusal why) {
        caller.ifPresent(waiting -> fail(
                waiting,
                registry.callers()
                        .refused(token, new Outcome.NotExecuted<>(why.reason(), why.detail()))
                        .exception()));
    }

    /** Completes the caller's future with the encoded result. */
    void answer(PendingCall caller, byte[] result) {
        run(caller, () -> caller.result().complete(ByteBuffer.wrap(result)));
    }

    /** Passes the outcome of a call's last attempt to the caller. */
    void forward(PendingCall caller, ByteBuffer result, @Nullable Throwable failure) {
        run(caller, () -> {
            if (failure == null) {
                caller.result().complete(result);
            } else {
                caller.result().completeExceptionally(failure);
            }
        });
    }

    /** Fails a repeated call because the result of the original call is not available. */
    void resultUnknown(PendingCall caller) {
        fail(
                caller,
                new OutcomeUnknownException(
                        "a call with this ID was accepted before. It is still running, or its result is no longer kept. Do not repeat it with a new ID"));
    }

    void fail(PendingCall caller, ConsortException failure) {
        counted(failure);
        run(caller, () -> caller.result().completeExceptionally(failure));
    }

    private ConsortException counted(ConsortException failure) {
        if (failure instanceof NotExecutedException) {
            registry.counters().refused.increment();
        } else {
            registry.counters().unknown.increment();
        }
        return failure;
    }

    private void run(PendingCall caller, Runnable telling) {
        if (caller.blocks()) {
            telling.run();
        } else {
            machine.context().complete(telling);
        }
    }

    /**
     * Fails the local requests and stops answering direct calls, because the state machine is stopping. Must be called
     * on the group's thread.
     */
    void stop() {
        stopped.complete(true);
        direct.stop();
        failLocalRequests();
    }
}
