package org.consort.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that completes on a group's callback thread. A callback that waited for it would wait forever, and block all other callbacks of the group.
 * So {@link #join} and {@link #get} throw on that thread, as do those of the futures that depend on this one.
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

    /** Creates an incomplete future for which the same threads may wait as for the other. */
    CallbackFuture(CompletableFuture<?> other) {
        this(other instanceof CallbackFuture<?> guarded ? guarded.beforeWaiting : () -> {});
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CallbackFuture<>(beforeWaiting);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        check();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        check();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        check();
        return super.join();
    }

    private void check() {
        if (!isDone()) {
            beforeWaiting.run();
        }
    }
}
