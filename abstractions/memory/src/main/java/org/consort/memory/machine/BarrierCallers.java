package org.consort.memory.machine;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.spi.memory.BarrierParty;

/** The callers of this node that wait at barriers, or whose arrival is on its way to the log. Thread-safe. */
final class BarrierCallers {

    /**
     * One call that waits at a barrier.
     *
     * @param token identifies the caller in the log entry of its arrival
     */
    record Caller(String barrier, long token, BarrierParty party, CompletableFuture<Outcome<BarrierResult>> future) {}

    private final AtomicLong tokens = new AtomicLong();
    private final Map<String, Map<Long, Caller>> byBarrier = new ConcurrentHashMap<>();

    Caller add(String barrier, BarrierParty party, CompletableFuture<Outcome<BarrierResult>> future) {
        Caller caller = new Caller(barrier, tokens.incrementAndGet(), party, future);
        byBarrier.compute(barrier, (name, known) -> {
            Map<Long, Caller> callers = known == null ? new ConcurrentHashMap<>() : known;
            callers.put(caller.token(), caller);
            return callers;
        });
        return caller;
    }

    Optional<Caller> find(String barrier, long token) {
        return Optional.ofNullable(byBarrier.get(barrier)).map(callers -> callers.get(token));
    }

    /** Removes a caller that the barrier has never counted or no longer counts. */
    void remove(Caller caller) {
        byBarrier.computeIfPresent(caller.barrier(), (name, callers) -> {
            callers.remove(caller.token());
            return callers.isEmpty() ? null : callers;
        });
    }

    /**
     * Returns the tokens of the callers that have stopped waiting but that the barrier may still count, newest first.
     */
    List<Long> givenUp(String barrier) {
        // Poll each future instead of keeping a list in a completion callback. The caller's own callbacks would run
        // before that callback, and may arrive at the barrier again.
        return byBarrier.getOrDefault(barrier, Map.of()).values().stream()
                .filter(caller -> caller.future().isDone())
                .map(Caller::token)
                .sorted(Comparator.reverseOrder())
                .limit(BarrierResult.MAX_PARTIES)
                .toList();
    }
}
