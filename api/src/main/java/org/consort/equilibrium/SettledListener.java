package org.consort.equilibrium;

import org.consort.Receipt;

/**
 * Receives a call when an agreement settles, and when it is no longer settled. Both happen at the same position of the
 * log at every member. Called on the group's callback thread.
 */
@FunctionalInterface
public interface SettledListener<T> {

    /** Called when the agreement has settled, which means that all members of the view hold this value. */
    void settled(AgreementStatus<T> status);

    /**
     * Called when the value is no longer settled, because a member has proposed something else or the view has changed.
     * Called only after {@link #settled}.
     */
    default void revoked(Receipt receipt) {}
}
