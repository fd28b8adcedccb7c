package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Executes the calls of an endpoint concurrently, on its own threads. An endpoint has no replicas, so its calls need no
 * order. Thread-safe.
 */
final class Endpoint {

    private final Invoker invoker;
    private final Executor threads;
    private final BooleanSupplier isClosed;

    /** The size of the calls that have or wait for a thread. A call whose future is pending belongs to the object. */
    private final AtomicLong pendingBytes = new AtomicLong();

    Endpoint(Invoker invoker, Executor threads, BooleanSupplier isClosed) {
        this.invoker = invoker;
        this.threads = threads;
        this.isClosed = isClosed;
    }

    Executor threads() {
        return threads;
    }

    /** Executes a call. {@code then} receives an empty result if the endpoint is closed or has too many calls. */
    void call(byte[] request, Consumer<Optional<ByteBuffer>> then) {
        long bytes = request.length + Limits.CALL_BYTES;
        if (pendingBytes.addAndGet(bytes) > Limits.WAITING_BYTES) {
            pendingBytes.addAndGet(-bytes);
            then.accept(Optional.empty());
            return;
        }
        threads.execute(() -> {
            try {
                if (isClosed.getAsBoolean()) {
                    then.accept(Optional.empty());
                } else {
                    invoker.invokeConcurrently(ByteBuffer.wrap(request))
                            .thenAccept(result -> then.accept(Optional.of(result)));
                }
            } catch (Error e) {
                then.accept(Optional.of(ResultCodec.thrown(e)));
            } finally {
                pendingBytes.addAndGet(-bytes);
            }
        });
    }
}
