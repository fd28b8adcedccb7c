package org.consort.config;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.cm.file.FilePersistenceManager;
import org.apache.felix.cm.impl.ConfigurationManager;
import org.apache.felix.cm.impl.persistence.CachingPersistenceManagerProxy;
import org.apache.felix.framework.Felix;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedService;
import org.osgi.service.cm.SynchronousConfigurationListener;

/** Stops a client of Felix's Config Admin at each step of its update, while the add-on writes the group's versions. */
class ConcurrentEditTest {

    private static final String APP = "app";

    private final MemoryHistory group = new MemoryHistory();
    private final SimulatedNode other = new SimulatedNode("other", group);
    private final Pause stored = new Pause();
    private final Pause assigned = new Pause();
    private final Thread client = new Thread(this::edit);
    private final Map<String, CompletableFuture<Boolean>> delivered = new ConcurrentHashMap<>();
    private volatile Runnable afterOwnStore = () -> {};
    private Felix framework;
    private ConfigurationManager manager;
    private ConfigurationAdmin admin;
    private ConfigAdminBridge bridge;

    private static final class Pause {
        final CompletableFuture<Boolean> reached = new CompletableFuture<>();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        void pass() {
            reached.complete(true);
            ended.join();
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        framework =
                new Felix(Map.of(Constants.FRAMEWORK_STORAGE, folder.toString(), "felix.service.urlhandlers", "false"));
        framework.start();
        BundleContext context = framework.getBundleContext();
        manager = new ConfigurationManager(
                new CachingPersistenceManagerProxy(new FilePersistenceManager(context, null)) {
                    @Override
                    @SuppressWarnings("rawtypes") // As in Felix.
                    public void store(String pid, Dictionary properties) throws IOException {
                        super.store(pid, properties);
                        if (Thread.currentThread() == client) {
                            stored.pass();
                        } else {
                            afterOwnStore.run();
                        }
                    }
                },
                context);
        admin = context.getService(manager.start());
        bridge = new ConfigAdminBridge(context, admin, SimulatedNode.SELECTION, () -> {});
        // Config Admin calls its listeners in no fixed order, so the pause and the bridge are one listener.
        bridge.open();
        bridge.close();
        context.registerService(
                SynchronousConfigurationListener.class,
                event -> {
                    if (Thread.currentThread() == client) {
                        assigned.pass();
                    }
                    bridge.configurationEvent(event);
                },
                null);
        context.registerService(
                ManagedService.class,
                values -> delivery(values == null ? "" : values.get("x") + " " + values.get("y"))
                        .complete(true),
                new Hashtable<>(Map.of(Constants.SERVICE_PID, APP)));
        other.update(APP, Map.of("x", "0", "y", "0"));
        other.reconcile();
        reconcile();
    }

    @AfterEach
    void stop() throws Exception {
        finishEdit();
        manager.stop();
        framework.stop();
        framework.waitForStop(0);
    }

    private CompletableFuture<Boolean> delivery(String values) {
        return delivered.computeIfAbsent(values, same -> new CompletableFuture<>());
    }

    private void edit() {
        try {
            Configuration configuration = admin.getConfiguration(APP, "?");
            Dictionary<String, Object> values = configuration.getProperties();
            values.put("y", "edited");
            configuration.update(values);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void editUntil(Pause pause) throws Exception {
        if (pause == assigned) {
            stored.ended.complete(true);
        }
        client.start();
        pause.reached.get(30, SECONDS);
    }

    private void finishEdit() throws InterruptedException {
        stored.ended.complete(true);
        assigned.ended.complete(true);
        client.join();
    }

    private void reconcile() throws InterruptedException {
        bridge.reconciler.reconcile(() -> group.at("this", () -> true));
    }

    private void applyVersion(String x) throws InterruptedException {
        other.set(APP, "x", x);
        other.reconcile();
        reconcile();
    }

    private void assertEditIsMerged(String x) throws Exception {
        finishEdit();
        reconcile();
        other.reconcile();

        assertEquals(Map.of("x", x, "y", "edited"), other.effective(APP));
        assertEquals(List.of(), bridge.problems());
        assertTrue(delivery(x + " edited").get(30, SECONDS));
    }

    /** Runs the add-on's step on this thread, and lets the client go on when that step waits for it. */
    private void whileAssigned(Executable step) throws Throwable {
        editUntil(assigned);
        Thread writer = Thread.currentThread();
        Thread releaser = new Thread(() -> {
            while (writer.getState() != Thread.State.TIMED_WAITING && !assigned.ended.isDone()) {
                Thread.onSpinWait();
            }
            assigned.ended.complete(true);
        });
        releaser.start();
        step.execute();
        finishEdit();
        releaser.join();
    }

    @Test
    void version_waits_until_the_listener_has_read_an_edit() throws Throwable {
        whileAssigned(() -> applyVersion("1"));

        assertEquals("edited", admin.getConfiguration(APP, "?").getProperties().get("y"));
        assertEditIsMerged("1");
    }

    @Test
    void edit_is_kept_if_it_is_about_to_take_effect_while_a_version_is_stored() throws Exception {
        editUntil(stored);
        afterOwnStore = () -> {
            afterOwnStore = () -> {};
            stored.ended.complete(true);
            while (client.getState() != Thread.State.BLOCKED && !assigned.reached.isDone()) {
                Thread.onSpinWait();
            }
        };

        applyVersion("1");

        assertEditIsMerged("1");
    }

    @Test
    void service_gets_the_next_version_although_a_slow_edit_has_set_the_change_count_back() throws Exception {
        editUntil(stored);

        applyVersion("1");
        applyVersion("2");

        assertEditIsMerged("2");
    }

    @Test
    void edit_follows_a_deletion_that_has_waited_for_it() throws Throwable {
        other.delete(APP);
        other.reconcile();

        whileAssigned(this::reconcile);

        assertEditIsMerged("0");
    }
}
