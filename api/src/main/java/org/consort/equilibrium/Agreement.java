package org.consort.equilibrium;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Registration;

/**
 * A convenience handle that binds the name and kind of one agreement. All methods delegate to {@link Equilibrium}.
 * Thread-safe. It remains valid when the node rejoins the group and when the model's bundle is updated.
 *
 * @param equilibrium the API object of the group
 * @param name name of the agreement
 * @param kind the kind with which the agreement was opened, or is to be opened
 */
public record Agreement<T>(Equilibrium equilibrium, String name, AgreementKind<T> kind) {

    /** Opens this agreement. See {@link Equilibrium#open}. */
    public CompletableFuture<Long> open() {
        return equilibrium.open(name, kind);
    }

    /** Proposes a value on behalf of this member. See {@link Equilibrium#propose}. */
    public void propose(T value) {
        equilibrium.propose(name, kind, value);
    }

    /** Returns the current status of this agreement at this member. See {@link Equilibrium#status}. */
    public Optional<AgreementStatus<T>> status() {
        return equilibrium.status(name, kind);
    }

    /**
     * Registers a listener that is notified when this agreement settles or is no longer settled. See
     * {@link Equilibrium#onSettled}.
     */
    public Registration onSettled(double epsilon, SettledListener<T> listener) {
        return equilibrium.onSettled(name, kind, epsilon, listener);
    }

    /** Settles this agreement, and makes its value final in the log. See {@link Equilibrium#freeze}. */
    public CompletableFuture<T> freeze() {
        return equilibrium.freeze(name, kind);
    }

    /** Returns the value that was frozen last, if any. See {@link Equilibrium#frozen}. */
    public Optional<FrozenValue<T>> frozen() {
        return equilibrium.frozen(name, kind);
    }
}
