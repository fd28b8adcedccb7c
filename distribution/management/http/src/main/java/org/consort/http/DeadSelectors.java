package org.consort.http;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.component.LifeCycle;

/**
 * Lets a connector stop although a full heap has ended the thread of its selector. Jetty hands the work of stopping to
 * that thread, and waits for it without a timeout.
 */
final class DeadSelectors {

    private static final long ANSWER_MILLIS = 1_000;

    private DeadSelectors() {}

    /** Makes a connector abandon its dead selectors whenever it stops. */
    static void install(ServerConnector connector) {
        connector.addEventListener(new LifeCycle.Listener() {
            @Override
            public void lifeCycleStopping(LifeCycle stopping) {
                if (existIn(connector)) {
                    connector.getConnectedEndPoints().forEach(EndPoint::close);
                    connector
                            .getSelectorManager()
                            .getBeans(ManagedSelector.class)
                            .forEach(DeadSelectors::abandon);
                }
            }
        });
    }

    /** Returns true if a selector of the connector does not run a task within a second. */
    static boolean existIn(ServerConnector connector) {
        return !connector.getSelectorManager().getBeans(ManagedSelector.class).stream()
                .allMatch(DeadSelectors::runs);
    }

    private static boolean runs(ManagedSelector selector) {
        CountDownLatch done = new CountDownLatch(1);
        selector.submit(unused -> done.countDown());
        try {
            return done.await(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Only an interrupt ends Jetty's wait. When the connector then stops the selector again, it does not wait. */
    private static void abandon(ManagedSelector selector) {
        boolean wasInterrupted = Thread.interrupted();
        Thread.currentThread().interrupt();
        try {
            selector.stop();
        } catch (Exception expected) {
            // This is the interrupt. Any other failure recurs when the connector stops the selector.
        } finally {
            Thread.interrupted();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        IO.close(selector.getSelector());
    }
}
