package org.consort.models;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Holds the local state that a node keeps for a model across its incarnations. It connects the model's single API
 * object with the state machine that currently serves requests. Each model's subclass adds the objects that its users
 * have registered. Thread-safe.
 *
 * @param <M> the model's state machine
 * @param <C> the model's counters
 */
public abstract class ModelRegistry<M extends ModelStateMachine<?>, C extends ModelCounters> {

    private final AtomicReference<@Nullable M> serving = new AtomicReference<>();
    private final C counters;
    private volatile @Nullable M visible;
    /**
     * The last log index that was visible to users. It starts at the maximum, because an earlier process may have
     * exposed any index. Accessed only on the group's thread.
     */
    private long visibleIndex = Long.MAX_VALUE;

    /** Creates a registry in which no state machine is registered yet. */
    protected ModelRegistry(C counters) {
        this.counters = counters;
    }

    /** Makes the given state machine serve users' requests from now on. */
    public final void serve(M machine) {
        M before = serving.getAndSet(machine);
        if (before != null && before != machine) {
            replaced(before);
        }
    }

    /**
     * Returns the state machine that applies the log, or the last one that did. Returns empty until the first state
     * machine serves.
     */
    public final Optional<M> serving() {
        return Optional.ofNullable(serving.get());
    }

    /**
     * Returns the state machine whose state users may see, or empty before the node has joined. A node that recovers or
     * rejoins may replay the log from an older state. The previous state machine stays visible until the replay has
     * caught up, so users never see the state move backwards.
     */
    public final Optional<M> visible() {
        return Optional.ofNullable(visible);
    }

    /**
     * Returns true if the given state machine is the {@link #visible} one. Other state machines must not report events
     * to users.
     */
    public final boolean isVisible(M machine) {
        return visible == machine;
    }

    /**
     * Records that a state machine is about to apply an entry. Returns true if the state machine becomes
     * {@link #visible} as a result. Must be called on the group's thread.
     */
    public final boolean reaches(M machine, Entry entry) {
        return entry.index() > visibleIndex && show(machine, entry.index());
    }

    /**
     * Records that a state machine is about to apply a view, and returns true if the state machine becomes visible as a
     * result. A view that contains the state machine's own member always makes it visible, because it then has the
     * group's state, even if the group has lost entries.
     */
    public final boolean reaches(M machine, View view) {
        // A machine's first view may be much older than its state.
        long index = Math.max(view.index(), machine.context().appliedIndex());
        return (index > visibleIndex || view.contains(machine.self())) && show(machine, index);
    }

    private boolean show(M machine, long index) {
        visibleIndex = index;
        if (visible == machine) {
            return false;
        }
        visible = machine;
        return true;
    }

    /** The model's counters. */
    public final C counters() {
        return counters;
    }

    /** Called when the given state machine has been replaced by the state machine of a later incarnation. */
    protected void replaced(M machine) {}
}
