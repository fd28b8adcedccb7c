package org.consort.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that completes on a group's callback thread. A callback that waited for it would wait forever, and block all
 * other callbacks of the group. So {@link #join} and {@link #get} throw on that thread, and so do the same methods of
 * all dependent futures. They also throw on every {@linkplain ThreadRole#EVENT_LOOP event loop}, because groups share
 * these threads. Other threads wait as {@link Blocking} does.
 */
public class CallbackFuture<T> extends CompletableFuture<T> {

    private final Runnable beforeWaiting;

    /**
     * Creates an incomplete future.
     *
     * @param beforeWaiting runs on each thread that is about to wait, and throws if that thread must not wait
     */
    public CallbackFuture(Runnable beforeWaiting) {
        this.beforeWaiting = beforeWaiting;
    }

    /** Creates an incomplete future whose group is not known. No callback of any group may wait for it. */
    public CallbackFuture() {
        this(CallbackFuture::refuseCallbacks);
    }

    /** Creates an incomplete future that restricts waiting threads in the same way as {@code other}. */
    CallbackFuture(CompletableFuture<?> other) {
        this(other instanceof CallbackFuture<?> guarded ? guarded.beforeWaiting : CallbackFuture::refuseCallbacks);
    }

    /**
     * Like {@link #failedFuture}, but futures that are derived from the returned future, for example by a retry, throw
     * an exception if a callback waits for them.
     */
    public static <T> CompletableFuture<T> failed(Throwable failure) {
        CompletableFuture<T> failed = new CallbackFuture<>();
        failed.completeExceptionally(failure);
        return failed;
    }

    /**
     * Returns a {@linkplain #copy copy} instead of the JDK's minimal stage, because that stage could be converted to a
     * future that does not check which thread waits for it.
     */
    @Override
    public CompletionStage<T> minimalCompletionStage() {
        return copy();
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallbackFuture<>(beforeWaiting);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        Blocking.await(this, Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!Blocking.await(this, unit.toNanos(timeout))) {
            throw new TimeoutException();
        }
        return super.get();
    }

    @Override
    public T join() {
        Blocking.awaitUninterruptibly(this, Long.MAX_VALUE);
        return super.join();
    }

    final void checkMayWait() {
        if (ThreadRole.EVENT_LOOP.isCurrent()) {
            throw new IllegalStateException(
                    "code on a group's thread, such as an InlineHandler, tried to wait for a request."
                            + " That would stop every group on this thread: use thenAccept or thenCompose, or wait on another thread");
        }
        beforeWaiting.run();
    }

    private static void refuseCallbacks() {
        if (ThreadRole.CALLBACK.isCurrent()) {
            throw new IllegalStateException(
                    "a callback called join() or get() on a future that may complete on the same thread,"
                            + " so it could wait forever: use thenAccept or thenCompose, or wait on another thread");
        }
    }
}
