package org.consort.services.machine;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.consort.service.Services;
import org.consort.spi.service.ServiceMethod;

/** A call that an object is executing, and the calls that it may be waiting for. Thread-safe. */
final class RunningCall {

    private static final int STALLED_SECONDS = 5;

    private record Dependency(PendingCall call, int sinceSeconds) {}

    private final ServiceMethod method;
    private final List<String> chain;
    private final Queue<Dependency> dependencies = new ConcurrentLinkedQueue<>();
    private final AtomicInteger seconds = new AtomicInteger();

    RunningCall(ServiceMethod method, List<String> chain) {
        this.method = method;
        this.chain = chain;
    }

    /** The services that wait for this call, outermost first, and then its own service. */
    List<String> chain() {
        return chain;
    }

    boolean isAsynchronous() {
        return method.isAsynchronous();
    }

    /** Gives an asynchronous call a timeout for as long as this call runs. That ends a deadlock between the two. */
    void mayWaitFor(PendingCall call) {
        dependencies.add(new Dependency(call, seconds.get()));
    }

    /** Called once a second. Reports the calls whose timeout has expired. */
    void tick(Consumer<PendingCall> expired) {
        int now = seconds.incrementAndGet();
        for (var all = dependencies.iterator(); all.hasNext(); ) {
            Dependency next = all.next();
            if (next.call().result().isDone()) {
                all.remove();
            } else if (now - next.sinceSeconds() > Services.DEFAULT_TIMEOUT.toSeconds()) {
                all.remove();
                expired.accept(next.call());
            }
        }
    }

    /** Whether the call has run for at least {@link Services#DEFAULT_TIMEOUT}. */
    boolean isOverdue() {
        return seconds.get() >= Services.DEFAULT_TIMEOUT.toSeconds();
    }

    /** A message for operators if the call is stalled; otherwise empty. */
    String why() {
        return seconds.get() < STALLED_SECONDS
                ? ""
                : "the call of " + method.signature() + " (" + String.join(" -> ", chain) + ") has been running for "
                        + seconds.get()
                        + " s, and later calls are waiting: check whether it waits for a call to its own service";
    }
}
