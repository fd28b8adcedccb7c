package org.consort.services.machine;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.consort.service.Services;
import org.consort.spi.service.ServiceMethod;

/** A call that an object is executing, and the calls that it may be waiting for. Thread-safe. */
final class RunningCall {

    private static final int STALLED_SECONDS = 5;

    /** Longer than the wait for a method's future, whose timeout fails only the call. */
    private static final long HANGING_SECONDS = TimeUnit.MINUTES.toSeconds(Invoker.MAX_MINUTES + 1);

    private record Dependency(PendingCall call, int sinceSeconds) {}

    private final ServiceMethod method;
    private final List<String> chain;
    private final Queue<Dependency> dependencies = new ConcurrentLinkedQueue<>();
    private final AtomicInteger seconds = new AtomicInteger();

    RunningCall(ServiceMethod method, List<String> chain) {
        this.method = method;
        this.chain = chain;
    }

    /**
     * Returns the chain of services that are waiting for this call, outermost first, followed by the call's own
     * service.
     */
    List<String> chain() {
        return chain;
    }

    boolean isAsynchronous() {
        return method.isAsynchronous();
    }

    /**
     * Registers an asynchronous call that this call may be waiting for. The asynchronous call times out if this call
     * keeps running, which breaks a possible deadlock between the two.
     */
    void mayWaitFor(PendingCall call) {
        dependencies.add(new Dependency(call, seconds.get()));
    }

    /**
     * Advances the call's clock by one second, and reports the awaited calls whose timeout has expired. Must be called
     * once a second.
     */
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

    /** Whether the call has run for so long that it is not expected to end. */
    boolean hangs() {
        return seconds.get() >= HANGING_SECONDS;
    }

    /** Whether the call has run for so long that operators are told about it. */
    boolean isStalled() {
        return seconds.get() >= STALLED_SECONDS;
    }

    /** Returns a message for operators if the call is stalled, otherwise an empty string. */
    String why() {
        return !isStalled()
                ? ""
                : "the call of " + method.signature() + " (" + String.join(" -> ", chain) + ") has been running for "
                        + seconds.get()
                        + " s, and later calls are waiting: check whether it waits for a call to its own service";
    }
}
