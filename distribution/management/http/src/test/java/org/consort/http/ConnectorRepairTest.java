package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.Invocable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ConnectorRepairTest {

    private final org.eclipse.jetty.server.Server server = new org.eclipse.jetty.server.Server();
    private final ConnectionLimit limit = new ConnectionLimit(1);
    private final ConnectorRepair repair = new ConnectorRepair(broken -> ConnectorSetup.successor(broken, limit));

    @BeforeEach
    void start() throws Exception {
        ServerConnector template = new ServerConnector(server, 1, 1);
        template.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        server.addConnector(ConnectorSetup.successor(template, limit));
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
    }

    /** The connection that nobody serves also takes the connector to its limit. */
    @Test
    @Tag("full")
    void a_connector_with_a_dead_selector_is_replaced_and_reported_until_it_answers() throws Exception {
        endSelectorThread();
        try (Socket waiting = new Socket(connector().getHost(), connector().getLocalPort())) {
            repair.check(connector());

            assertEquals(-1, waiting.getInputStream().read());
        }
        assertFalse(repair.problems().isEmpty());

        repair.check(connector());

        assertEquals(List.of(), repair.problems());
    }

    @Test
    @Tag("full")
    void repair_continues_if_the_selector_dies_while_the_connector_stops() throws Exception {
        ServerConnector broken = connector();
        // This listener runs after the one that looks for dead selectors.
        broken.addEventListener(new LifeCycle.Listener() {
            @Override
            public void lifeCycleStopping(LifeCycle stopping) {
                broken.removeEventListener(this);
                assertDoesNotThrow(ConnectorRepairTest.this::endSelectorThread);
            }
        });
        broken.close();

        assertHeals(repair);
    }

    @Test
    @Tag("full")
    void repair_continues_if_the_new_selector_never_runs() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        connector().close();

        assertHeals(new ConnectorRepair(broken -> {
            if (!isFirst.getAndSet(false)) {
                return ConnectorSetup.successor(broken, limit);
            }
            ServerConnector threadless =
                    new ServerConnector(server, lost -> {}, null, null, 1, 1, new HttpConnectionFactory());
            threadless.setHost(broken.getHost());
            DeadSelectors.install(threadless);
            return threadless;
        }));
    }

    /** The first attempt hangs, the second one succeeds, and the third check gets an answer. */
    private void assertHeals(ConnectorRepair tested) {
        tested.check(connector());
        assertFalse(connector().isStarted());
        tested.check(connector());
        tested.check(connector());

        assertEquals(List.of(), tested.problems());
    }

    @Test
    void a_server_with_a_dead_selector_stops() throws Exception {
        endSelectorThread();

        server.stop();

        assertTrue(connector().isStopped());
    }

    private ServerConnector connector() {
        return (ServerConnector) server.getConnectors()[0];
    }

    /** Throws the error in the selector's loop, which Jetty then leaves for good. */
    private void endSelectorThread() throws Exception {
        ManagedSelector selector = connector().getSelectorManager().getBean(ManagedSelector.class);
        CountDownLatch failing = new CountDownLatch(1);
        try (DatagramChannel writable = DatagramChannel.open()) {
            writable.configureBlocking(false);
            writable.register(selector.getSelector(), SelectionKey.OP_WRITE, new ManagedSelector.Selectable() {
                @Override
                public Runnable onSelected() {
                    return Invocable.from(Invocable.InvocationType.NON_BLOCKING, () -> {});
                }

                @Override
                public void updateKey() {
                    failing.countDown();
                    throw new OutOfMemoryError("thrown by the test");
                }

                @Override
                public void replaceKey(SelectionKey key) {}
            });
            selector.getSelector().wakeup();
            failing.await();
        }
    }
}
