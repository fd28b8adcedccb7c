package org.consort.objects;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.consort.Provisional;
import org.consort.spi.CallbackFuture;

/**
 * A {@link DistributedLock} that was acquired asynchronously. It belongs to no thread, so any thread may release it,
 * and <b>it fences only the writes that name its {@link #grant}</b>: see {@link DistributedMap#fencedBy} and
 * {@link Grant#fenceThisThread}. Release it even if it was lost, because the next owner waits for that. Thread-safe.
 */
@Provisional
public final class HeldLock implements AutoCloseable {

    private final Grant grant;

    HeldLock(Grant grant) {
        this.grant = grant;
    }

    /** Returns the grant, even if it has been lost or released since. */
    public Grant grant() {
        return grant;
    }

    /**
     * Releases the lock without blocking, after the asynchronous writes that it fences and those of this thread. The
     * future completes when {@link #close} would return, or fails with what that would throw.
     */
    public CompletableFuture<Void> releaseAsync() {
        CompletableFuture<Void> future = new CallbackFuture<>();
        ListenerPool completer = ListenerPool.completions();
        grant.hold()
                .releaseAsync()
                .whenCompleteAsync(
                        (done, failure) -> Optional.ofNullable(failure)
                                .or(() -> grant.hold().loss().map(LockLostException::new))
                                .ifPresentOrElse(future::completeExceptionally, () -> future.complete(null)),
                        completer::execute);
        return future;
    }

    /** Runs a task and then releases the lock. A failure of the task takes precedence over one of the release. */
    <T> CompletableFuture<T> releaseAfter(Function<Grant, ? extends CompletionStage<T>> task) {
        CompletableFuture<T> done = CompletableFuture.completedFuture(grant).thenCompose(task);
        CompletableFuture<Void> released =
                done.handle((value, failure) -> releaseAsync()).thenCompose(release -> release);
        return done.thenCombine(released, (value, none) -> value);
    }

    /**
     * Releases the lock, and waits as {@link DistributedLock#unlock} does. A second release changes nothing.
     *
     * @throws LockLostException if this node has detected that the grant was lost before its release
     */
    @Override
    public void close() {
        grant.hold().release();
        DistributedLock.throwIfLost(grant);
    }
}
