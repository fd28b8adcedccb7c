package org.consort.containers.load;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Hashtable;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * A user's bundle: takes the agreements of the group {@code test} from the registry, as {@code @Reference(target = "(consort.group=test)")} does, and
 * raises its own number in one that all members share, without a pause. Its interface for tests uses types of the JDK alone.
 */
public final class EquilibriumLoad implements BundleActivator, Function<String, Map<String, String>> {

    private static final String FILTER = "(consort.group=test)";
    private static final long PAUSE_NANOS = 1_000_000;

    private final AtomicLong proposed = new AtomicLong();
    private final AtomicLong observed = new AtomicLong();
    private final AtomicLong waits = new AtomicLong();
    private volatile boolean runs = true;
    private volatile boolean proposes = true;
    private volatile boolean idle;
    private volatile String answer = "";
    private volatile Agreement<Map<String, Long>> levels;
    private BundleContext context;
    private String own;
    private Thread thread;

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        own = Path.of(bundles.getProperty("consort.home")).getFileName().toString();
        bundles.registerService(Function.class, this, new Hashtable<>(Map.of("test", "equilibrium")));
        thread = new Thread(this::run, "test-equilibrium");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void stop(BundleContext bundles) throws InterruptedException {
        runs = false;
        thread.join();
    }

    private void run() {
        while (runs) {
            LockSupport.parkNanos(PAUSE_NANOS);
            boolean active = proposes;
            idle = !active;
            try {
                if (active && find()) {
                    levels.propose(Map.of(own, proposed.get() + 1));
                    proposed.incrementAndGet();
                }
            } catch (ConsortException e) {
                // It is not open yet, or the model is being updated.
                waits.incrementAndGet();
                var unused = levels.open();
                LockSupport.parkNanos(10 * PAUSE_NANOS);
            }
        }
    }

    /** Looks the service up once, and keeps it. */
    private boolean find() {
        if (levels == null) {
            try {
                Collection<ServiceReference<Equilibrium>> found =
                        context.getServiceReferences(Equilibrium.class, FILTER);
                if (found.isEmpty()) {
                    return false;
                }
                Agreement<Map<String, Long>> all =
                        context.getService(found.iterator().next()).agreement("levels", new MaxMap());
                all.onSettled(0, standing -> observed.incrementAndGet());
                levels = all;
            } catch (InvalidSyntaxException e) {
                throw new IllegalStateException(e);
            }
        }
        return true;
    }

    /** {@code stop} ends the load, {@code freeze} commits the group; every command is answered with all that is known. */
    @Override
    public Map<String, String> apply(String command) {
        proposes = proposes && !command.equals("stop");
        Map<String, String> all = new TreeMap<>();
        all.put("own", own);
        all.put("proposed", String.valueOf(proposed.get()));
        all.put("observed", String.valueOf(observed.get()));
        all.put("waits", String.valueOf(waits.get()));
        all.put("idle", String.valueOf(idle));
        if (levels != null) {
            addStatus(command, all);
        }
        all.put("answer", answer);
        return all;
    }

    private void addStatus(String command, Map<String, String> all) {
        try {
            answer = command.equals("freeze")
                    ? Outcome.of(levels.freeze()).join().toString()
                    : answer;
            all.put("frozen", levels.frozen().toString());
            levels.status().ifPresent(now -> show(now, all));
        } catch (ConsortException e) {
            all.put("away", e.toString());
        }
    }

    private void show(AgreementStatus<Map<String, Long>> now, Map<String, String> all) {
        all.put("settled", String.valueOf(now.isSettled()));
        all.put("value", new TreeMap<>(now.value()).toString());
        all.put("learned", String.valueOf(now.value().getOrDefault(own, 0L)));
    }
}
