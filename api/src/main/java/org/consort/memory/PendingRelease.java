package org.consort.memory;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.ReleasedWrites;
import org.consort.spi.memory.WrittenRange;
import org.jspecify.annotations.Nullable;

/**
 * A write set that a session has submitted to the log, together with its outcome as far as it is known at this member.
 */
final class PendingRelease implements ReleasedWrites {

    private final WriteSet writes;
    private final Optional<AtomicOperation> atomic;
    private volatile Fate fate = Fate.OPEN;
    private @Nullable CompletableFuture<Outcome<Long>> reply;

    PendingRelease(WriteSet writes, Optional<AtomicOperation> atomic) {
        this.writes = writes;
        this.atomic = atomic;
    }

    @Override
    public List<WrittenRange> runs() {
        return writes.runs();
    }

    @Override
    public Optional<AtomicOperation> atomic() {
        return atomic;
    }

    @Override
    public void settle(Fate outcome) {
        fate = outcome;
    }

    /**
     * Returns the future of this release's outcome, or empty if the release has not been submitted yet. Must be called
     * on the session's thread.
     */
    Optional<CompletableFuture<Outcome<Long>>> reply() {
        return Optional.ofNullable(reply);
    }

    void reply(CompletableFuture<Outcome<Long>> outcome) {
        reply = outcome;
    }

    Fate fate() {
        return fate;
    }

    WriteSet writes() {
        return writes;
    }
}
