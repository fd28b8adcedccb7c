package org.consort.database.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consort.Registration;
import org.consort.database.LockHandle;

/**
 * Notifies listeners when a lock is no longer held; see {@link org.consort.database.Database#onRelease}. Thread-safe.
 */
final class ReleaseListeners {

    private record Listener(LockHandle handle, Runnable call, AtomicBoolean isOver) {}

    private final LocalRegistry registry;
    private final Map<Long, List<Listener>> byLock = new ConcurrentHashMap<>();

    ReleaseListeners(LocalRegistry registry) {
        this.registry = registry;
    }

    Registration add(LockHandle handle, Runnable call) {
        Listener listener = new Listener(handle, call, new AtomicBoolean());
        byLock.merge(
                handle.lock(),
                List.of(listener),
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
        // The lock may have been released before the listener was added.
        registry.serving().ifPresent(machine -> check(machine, handle.lock()));
        return () -> {
            listener.isOver().set(true);
            byLock.computeIfPresent(handle.lock(), (lock, old) -> {
                List<Listener> rest = new ArrayList<>(old);
                rest.removeIf(each -> each.isOver().get());
                return rest.isEmpty() ? null : rest;
            });
        };
    }

    /**
     * Notifies the listeners of all locks that are not held in the machine's state. Called when a state machine starts
     * to serve.
     */
    void checkAll(DatabaseStateMachine machine) {
        byLock.keySet().forEach(lock -> check(machine, lock));
    }

    void check(DatabaseStateMachine machine, long lock) {
        for (Listener listener : byLock.getOrDefault(lock, List.of())) {
            if (!machine.state().locks().isHeld(listener.handle())) {
                machine.context().complete(() -> {
                    if (!listener.isOver().getAndSet(true)) {
                        listener.call().run();
                    }
                });
            }
        }
    }
}
