package org.consort.objects;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.spi.CallbackFuture;

/** Limits how many asynchronous calls of one kind are unfinished. Thread-safe. */
final class Room {

    static final int CALLS = 1 << 16;

    private final Semaphore places = new Semaphore(CALLS);
    private final String calls;

    /** @param calls names the calls in a refusal */
    Room(String calls) {
        this.calls = calls;
    }

    /** Takes a place and starts a call. If there is none, waits for room as all calls of the group do. */
    <T> CompletableFuture<T> enter(Table table, Supplier<CompletableFuture<T>> call) {
        return places.tryAcquire()
                ? call.get()
                : table.opened().spi().waitForRoom(() -> places.tryAcquire() ? call.get() : busy());
    }

    private <T> CompletableFuture<T> busy() {
        return CallbackFuture.failed(
                new NotExecutedException(Outcome.Reason.BUSY, "this node has " + CALLS + " unfinished " + calls));
    }

    void leave(int count) {
        places.release(count);
    }
}
