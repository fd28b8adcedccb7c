package org.consort.containers.load;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceException;
import org.osgi.framework.ServiceReference;

/**
 * A user's bundle: has two services replicated by their properties, one by each algorithm, takes their proxies from the registry as
 * {@code @Reference(target = "(service.imported=true)")} does, calls them all the time, and counts the results. In a home of the name {@code home2}
 * or with the header {@code Only-Calls}, it only calls. Its interface for tests uses types of the JDK, and is a command of the shell, too.
 */
public final class ServiceLoad implements BundleActivator, Function<String, Map<String, String>> {

    private static final List<String> ALGORITHMS = List.of("active", "hot-standby");
    private static final int PAGE = 4_000;
    private static final long CALL_INTERVAL_NANOS = 200_000;
    private static final long PAUSE_NANOS = 1_000_000;

    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> notExecuted = ConcurrentHashMap.newKeySet();
    private final Map<String, AtomicLong> others = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean runs = true;
    private volatile boolean calls = true;
    private final AtomicLong open = new AtomicLong();
    private BundleContext context;

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        String home = bundles.getProperty("consort.home");
        if (!home.endsWith("home2") && bundles.getBundle().getHeaders().get("Only-Calls") == null) {
            provide(bundles);
        }
        for (String algorithm : ALGORITHMS) {
            Thread thread = new Thread(() -> run(algorithm, home.hashCode() + "/" + System.nanoTime()), "test-caller");
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
        bundles.registerService(Function.class, this, new Hashtable<>(Map.of("test", "caller")));
        bundles.registerService(
                ServiceLoad.class,
                this,
                new Hashtable<>(Map.of("osgi.command.scope", "test", "osgi.command.function", "account")));
    }

    /** Registers a replica of each service. */
    public static void provide(BundleContext provider) {
        for (String algorithm : ALGORITHMS) {
            Hashtable<String, Object> properties = new Hashtable<>();
            properties.put("service.exported.interfaces", "*");
            properties.put("service.exported.configs", "consort." + algorithm);
            properties.put("consort.group", "test");
            properties.put("consort.service", algorithm);
            provider.registerService(CashRegister.class, new CashRegisterObject(), properties);
        }
    }

    @Override
    public void stop(BundleContext bundles) throws InterruptedException {
        runs = false;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void run(String algorithm, String name) {
        for (long number = 0; runs; number++) {
            CashRegister register = find(algorithm);
            if (register == null || !calls) {
                LockSupport.parkNanos(PAUSE_NANOS);
                continue;
            }
            String note = algorithm + "/" + name + "/" + number;
            open.incrementAndGet();
            try {
                acknowledged.put(note, register.add(note));
            } catch (ServiceException e) {
                if (e.getType() == ServiceException.REMOTE && e.getCause() instanceof NotExecutedException no) {
                    notExecuted.add(note);
                    count(no.reason().name());
                    LockSupport.parkNanos(PAUSE_NANOS);
                } else {
                    count(e.getCause() instanceof OutcomeUnknownException ? "UNKNOWN" : e.toString());
                }
            } catch (RuntimeException e) {
                count(e.toString());
            }
            open.decrementAndGet();
            LockSupport.parkNanos(CALL_INTERVAL_NANOS);
        }
    }

    private void count(String what) {
        others.computeIfAbsent(what, w -> new AtomicLong()).incrementAndGet();
    }

    private CashRegister find(String algorithm) {
        try {
            Collection<ServiceReference<CashRegister>> found = context.getServiceReferences(
                    CashRegister.class,
                    "(&(service.imported=true)(consort.group=test)(consort.service=" + algorithm + "))");
            return found.isEmpty() ? null : context.getService(found.iterator().next());
        } catch (InvalidSyntaxException | IllegalStateException e) {
            count(e.toString());
            return null;
        }
    }

    /** The command of the shell. */
    public String account(String command) {
        return apply(command).toString();
    }

    /** {@code stop} ends the calls; every command is answered with all that is known. */
    @Override
    public Map<String, String> apply(String command) {
        calls = calls && !command.equals("stop");
        Map<String, String> all = new TreeMap<>();
        all.put("open", open.toString());
        all.put("acknowledged", String.valueOf(acknowledged.size()));
        all.put("others", others.toString());
        if (command.equals("notes")) {
            for (String algorithm : ALGORITHMS) {
                compare(algorithm, all);
            }
        }
        return all;
    }

    private void compare(String algorithm, Map<String, String> to) {
        CashRegister register = find(algorithm);
        List<String> notes = new ArrayList<>();
        for (List<String> page = List.of(""); register != null && !page.isEmpty(); notes.addAll(page)) {
            page = register.page(notes.size(), PAGE);
        }
        long lost = acknowledged.entrySet().stream()
                .filter(one -> one.getKey().startsWith(algorithm))
                .filter(one -> notes.size() < one.getValue()
                        || !notes.get(one.getValue() - 1).equals(one.getKey()))
                .count();
        to.put(algorithm + ".notes", String.valueOf(notes.size()));
        to.put(algorithm + ".digest", String.valueOf(notes.hashCode()));
        to.put(algorithm + ".lost", String.valueOf(lost));
        to.put(algorithm + ".twice", String.valueOf(notes.size() - new HashSet<>(notes).size()));
        to.put(
                algorithm + ".executed",
                String.valueOf(notes.stream().filter(notExecuted::contains).count()));
    }
}
