package org.consort.models;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps for a model across the incarnations of its member. It connects the one API object with the state
 * machine that serves now. Each model adds what its users have registered. Thread-safe.
 *
 * @param <M> the model's state machine
 * @param <C> the model's counters
 */
public abstract class ModelRegistry<M extends ModelStateMachine<?>, C extends ModelCounters> {

    private final AtomicReference<@Nullable M> serving = new AtomicReference<>();
    private final C counters;
    private volatile @Nullable M visible;
    /**
     * The last log index that users could see. Unknown at first, since an earlier process may have shown any. Group's
     * thread.
     */
    private long visibleIndex = Long.MAX_VALUE;

    /** Creates a registry without a state machine. */
    protected ModelRegistry(C counters) {
        this.counters = counters;
    }

    /** Makes this the state machine that answers users from now on. */
    public final void serve(M machine) {
        M before = serving.getAndSet(machine);
        if (before != null && before != machine) {
            replaced(before);
        }
    }

    /** The state machine that applies the log, or the last one that did; empty before the first. */
    public final Optional<M> serving() {
        return Optional.ofNullable(serving.get());
    }

    /**
     * The state machine whose state users may see; empty before the node has joined. A node that recovers or rejoins
     * may replay the log from an older state. Until that is over, the previous state machine stays visible, so nothing
     * goes back.
     */
    public final Optional<M> visible() {
        return Optional.ofNullable(visible);
    }

    /** Whether this is the {@link #visible} state machine. Others must report no events. */
    public final boolean isVisible(M machine) {
        return visible == machine;
    }

    /** A state machine is about to apply an entry. Returns true if that makes it {@link #visible}. Group's thread. */
    public final boolean reaches(M machine, Entry entry) {
        return entry.index() > visibleIndex && show(machine, entry.index());
    }

    /**
     * The same for a view. One that contains the machine's member has the group's state, even if the group has lost
     * entries.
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

    /** Called when the state machine of a later incarnation has taken the place of this one. */
    protected void replaced(M machine) {}
}
