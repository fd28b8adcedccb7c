package org.consort.spi.model;

import java.util.concurrent.CompletableFuture;
import org.consort.Provisional;
import org.consort.Registration;

/**
 * A registration whose {@link #close} waits for the last calls of user code. The host passes every call of
 * {@code close} on to it, not only the first, so that a second caller waits too. Once it has ended, it no longer refers
 * to the model's classes. Thread-safe.
 */
@Provisional
public final class AwaitedRegistration implements Registration {

    private volatile Registration target;

    /** Creates a registration that passes each call on to the target, until the future completes. */
    public AwaitedRegistration(Registration target, CompletableFuture<?> ended) {
        this.target = target;
        ended.thenRun(() -> this.target = () -> {});
    }

    @Override
    public void close() {
        target.close();
    }
}
