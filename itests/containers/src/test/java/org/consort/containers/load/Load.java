package org.consort.containers.load;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/**
 * The base class of application bundles that put load on their group. A test controls the bundle through a service with
 * the property {@code test}, using only JDK types.
 */
public abstract class Load implements BundleActivator, Function<String, Map<String, String>> {

    /** The number of unsuccessful outcomes of each kind. */
    final Map<String, Long> others = new ConcurrentHashMap<>();

    volatile boolean runs = true;
    volatile boolean submits = true;
    BundleContext context;
    private final String name;
    private final List<Thread> threads = new ArrayList<>();

    Load(String name) {
        this.name = name;
    }

    /** Returns the loops that generate the load. Each runs on its own thread until {@link #runs} is false. */
    abstract List<Runnable> tasks();

    abstract void report(String command, Map<String, String> all);

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        bundles.registerService(Function.class, this, new Hashtable<>(Map.of("test", name)));
        for (Runnable task : tasks()) {
            Thread thread = new Thread(task, "test-" + name);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    @Override
    public void stop(BundleContext bundles) throws InterruptedException {
        runs = false;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** {@code stop} pauses the load, and {@code go} resumes it. Every command returns a report. */
    @Override
    public Map<String, String> apply(String command) {
        submits = command.equals("go") || submits && !command.equals("stop");
        Map<String, String> all = new TreeMap<>();
        report(command, all);
        all.put("others", others.toString());
        return all;
    }

    void count(String what) {
        others.merge(what, 1L, Long::sum);
    }

    /** Returns a service of the group {@code test} that also matches these filters, or null if there is none. */
    <T> T service(Class<T> type, String filters) {
        try {
            var found = context.getServiceReferences(type, "(&(consort.group=test)" + filters + ")");
            return found.isEmpty() ? null : context.getService(found.iterator().next());
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
