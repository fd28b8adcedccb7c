package org.consort.spi.model;

import java.util.concurrent.CompletableFuture;
import org.consort.Provisional;
import org.consort.Registration;

/**
 * A registration whose {@link #close} blocks until the last calls of user code have returned. The host forwards every
 * call of {@code close} to this registration, not only the first call, so that a second caller also waits. Once the
 * registration has ended, it no longer refers to the model's classes. Thread-safe.
 */
@Provisional
public final class AwaitedRegistration implements Registration {

    private volatile Registration target;

    /**
     * Creates a registration that forwards each call of {@code close} to the target, until the future {@code ended}
     * completes.
     */
    public AwaitedRegistration(Registration target, CompletableFuture<?> ended) {
        this.target = target;
        ended.thenRun(() -> this.target = () -> {});
    }

    @Override
    public void close() {
        target.close();
    }
}
