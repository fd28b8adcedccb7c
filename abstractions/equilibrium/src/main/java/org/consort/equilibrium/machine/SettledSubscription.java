package org.consort.equilibrium.machine;

import org.consort.Receipt;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.SettledListener;
import org.consort.spi.model.StateMachineContext;

/** A listener that is notified when an agreement settles. Used on the group's thread. */
final class SettledSubscription {

    private final String name;
    private final AgreementKind<?> kind;
    private final double epsilon;
    private final SettledListener<Object> listener;
    private volatile boolean wasNotified;
    private volatile boolean closed;

    SettledSubscription(String name, AgreementKind<?> kind, double epsilon, SettledListener<Object> listener) {
        this.name = name;
        this.kind = kind;
        this.epsilon = epsilon;
        this.listener = listener;
    }

    /** Returns the name of the subscribed agreement. May be called on any thread. */
    String name() {
        return name;
    }

    boolean isOf(AgreementLog log) {
        return name.equals(log.name()) && kind.equals(log.kind());
    }

    /** Stops all further notifications. May be called on any thread. */
    void close() {
        closed = true;
    }

    @SuppressWarnings("unchecked")
    void settled(StateMachineContext context, AgreementStatus<?> standing) {
        if (standing.spread() <= epsilon) {
            wasNotified = true;
            call(context, () -> listener.settled((AgreementStatus<Object>) standing));
        }
    }

    void revoked(StateMachineContext context, Receipt receipt) {
        if (wasNotified) {
            wasNotified = false;
            call(context, () -> listener.revoked(receipt));
        }
    }

    private void call(StateMachineContext context, Runnable callback) {
        context.callback(() -> {
            if (!closed) {
                callback.run();
            }
        });
    }
}
