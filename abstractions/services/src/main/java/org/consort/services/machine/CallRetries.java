package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.service.Services;

/**
 * Sends this member's asynchronous calls of one service to the log, and repeats those that the service refuses as busy.
 * Later calls are held behind them, and {@link CallRounds} refuses the ones that were already on their way, so the
 * calls of a thread keep their order. May be used on any thread, unless a method is documented otherwise.
 */
final class CallRetries {

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Call(long number, PendingCall caller, String encoding, byte[] request, long deadlineNanos) {

        long bytes() {
            return request.length + Limits.CALL_BYTES;
        }
    }

    private final ReplicatedService service;
    private final ServicesStateMachine machine;
    private final AtomicLong numbers = new AtomicLong();
    private final ConcurrentNavigableMap<Long, Call> held = new ConcurrentSkipListMap<>();

    /** The size of the held calls. A call counts until it is sent again, so that no later call can overtake it. */
    private final AtomicLong heldBytes = new AtomicLong();

    /** The calls that are neither held nor finished. The next round begins only when there are none. */
    private final AtomicInteger unfinished = new AtomicInteger();

    private final AtomicLong round = new AtomicLong(CallRounds.NONE + 1);
    private volatile boolean isRoundRefused;
    private volatile boolean isOver;
    private volatile String whyBusy = "";

    CallRetries(ReplicatedService service) {
        this.service = service;
        this.machine = service.machine();
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    void submit(PendingCall caller, String encoding, byte[] request) {
        long deadlineNanos = machine.context().nanoTime() + Services.DEFAULT_TIMEOUT.toNanos();
        Call call = new Call(numbers.incrementAndGet(), caller, encoding, request, deadlineNanos);
        if (heldBytes.get() > Limits.WAITING_BYTES) {
            giveUp(call);
            return;
        }
        unfinished.incrementAndGet();
        if (heldBytes.get() > 0) {
            hold(call);
        } else {
            send(call);
        }
    }

    private void send(Call call) {
        PendingCall caller = call.caller();
        CompletableFuture<ByteBuffer> attempt = new CompletableFuture<>();
        attempt.whenComplete((result, failure) -> {
            if (failure instanceof NotExecutedException refusal && refusal.reason() == Outcome.Reason.BUSY) {
                whyBusy = isRoundRefused ? whyBusy : refusal.outcome().detail();
                isRoundRefused = true;
                hold(call);
            } else {
                unfinished.decrementAndGet();
                machine.router().forward(caller, result, failure);
            }
        });
        machine.router()
                .order(
                        new PendingCall(caller.service(), caller.id(), attempt, true),
                        call.encoding(),
                        call.request(),
                        round.get());
    }

    private void hold(Call call) {
        heldBytes.addAndGet(call.bytes());
        held.put(call.number(), call);
        unfinished.decrementAndGet();
        if (isOver) {
            end();
        } else {
            machine.context().execute(this::sendHeld);
        }
    }

    /** Must be called on the group's thread. */
    private void sendHeld() {
        for (Map.Entry<Long, Call> next; !isRoundRefused && (next = held.pollFirstEntry()) != null; ) {
            unfinished.incrementAndGet();
            send(next.getValue());
            heldBytes.addAndGet(-next.getValue().bytes());
        }
        if (!held.isEmpty()) {
            machine.retryLater(this);
        }
    }

    /** Begins the next round if the service has room. Must be called on the group's thread. */
    void retry() {
        long nowNanos = machine.context().nanoTime();
        for (Call call : held.values()) {
            if (call.deadlineNanos() - nowNanos > 0) {
                break;
            }
            drop(call);
        }
        if (isRoundRefused && unfinished.get() == 0 && !service.admission().isBacklogged()) {
            round.incrementAndGet();
            isRoundRefused = false;
        }
        sendHeld();
    }

    /** Fails the held calls, because the service was removed or this member stops following it. */
    void end() {
        isOver = true;
        held.values().forEach(this::drop);
    }

    private void drop(Call call) {
        if (held.remove(call.number()) != null) {
            heldBytes.addAndGet(-call.bytes());
            giveUp(call);
        }
    }

    private void giveUp(Call call) {
        machine.router().fail(call.caller(), new NotExecutedException(Outcome.Reason.BUSY, whyBusy));
    }
}
