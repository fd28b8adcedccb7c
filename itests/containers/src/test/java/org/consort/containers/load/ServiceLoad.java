package org.consort.containers.load;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceException;

/**
 * An application bundle that puts load on replicated services. It registers two services for replication through their
 * service properties, one for each algorithm. It looks up their proxies in the service registry, as
 * {@code @Reference(target = "(service.imported=true)")} would, calls them continuously, and counts the results. In a
 * home named {@code home2}, or with the manifest header {@code Only-Calls}, it calls the services without providing
 * replicas. Tests control it using only JDK types, or through a shell command.
 */
public final class ServiceLoad extends Load {

    private static final List<String> ALGORITHMS = List.of("active", "hot-standby");
    private static final int PAGE = 4_000;
    private static final long CALL_INTERVAL_NANOS = 200_000;
    private static final long PAUSE_NANOS = 1_000_000;

    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> notExecuted = ConcurrentHashMap.newKeySet();
    private final AtomicLong open = new AtomicLong();

    public ServiceLoad() {
        super("caller");
    }

    @Override
    public void start(BundleContext bundles) {
        String home = bundles.getProperty("consort.home");
        if (!home.endsWith("home2") && bundles.getBundle().getHeaders().get("Only-Calls") == null) {
            provide(bundles);
        }
        super.start(bundles);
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
    List<Runnable> tasks() {
        String name = context.getProperty("consort.home").hashCode() + "/" + System.nanoTime();
        return ALGORITHMS.stream()
                .<Runnable>map(algorithm -> () -> run(algorithm, name))
                .toList();
    }

    private void run(String algorithm, String name) {
        for (long number = 0; runs; number++) {
            CashRegister register = find(algorithm);
            if (register == null || !submits) {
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

    private CashRegister find(String algorithm) {
        return service(CashRegister.class, "(service.imported=true)(consort.service=" + algorithm + ")");
    }

    /** Implements the shell command {@code test:account}. */
    public String account(String command) {
        return apply(command).toString();
    }

    @Override
    void report(String command, Map<String, String> all) {
        all.put("open", open.toString());
        all.put("acknowledged", String.valueOf(acknowledged.size()));
        if (command.equals("notes")) {
            for (String algorithm : ALGORITHMS) {
                compare(algorithm, all);
            }
        }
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
