package org.consort.models;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.spi.model.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps for a model across the incarnations of its member. It connects the one API object with the state machine that serves now. Each
 * model adds what its users have registered. Thread-safe.
 *
 * @param <M> the model's state machine
 * @param <C> the model's counters
 */
public abstract class ModelRegistry<M extends StateMachine, C extends ModelCounters> {

    private final AtomicReference<@Nullable M> serving = new AtomicReference<>();
    private final C counters;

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
     * Whether a state machine has served. A node may replay its log before its first join. A model can hide those old states from users: its first state
     * machine then serves only from the view that contains its member.
     */
    public final boolean hasServed() {
        return serving.get() != null;
    }

    /** The model's counters. */
    public final C counters() {
        return counters;
    }

    /** Called when the state machine of a later incarnation has taken the place of this one. */
    protected void replaced(M machine) {}
}
