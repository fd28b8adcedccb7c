package org.consort.control.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.spi.Blocking;
import org.consort.spi.model.Snapshot;

/** Writes a {@link SavedState} after the handlers have run all earlier steps. */
final class StateSnapshot implements Snapshot {

    private static final long WORKERS_FIRST_MILLIS = 5;

    private final SavedState saved;
    private final HandlerRegistry handlers;

    StateSnapshot(SavedState saved, HandlerRegistry handlers) {
        this.saved = saved;
        this.handlers = handlers;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        help(CompletableFuture.allOf(
                saved.types().stream().flatMap(type -> type.state().stream()).toArray(CompletableFuture[]::new)));
        saved.writeTo(out);
    }

    /**
     * Waits briefly for the handlers' states, and then runs the ready handler steps on this thread. Merely waiting
     * could block forever if all workers are busy, or if this thread is itself the worker, as in the simulator.
     */
    private void help(CompletableFuture<?> states) {
        try {
            Blocking.get(states, WORKERS_FIRST_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            handlers.helpUntilDone(states);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            // Ignore the failure here. SavedState.writeTo reports it together with the name of the change type.
            return;
        }
    }
}
