package org.consort.containers.load;

import java.util.Collection;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryEvent;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * A user's bundle: takes the shared memory of the group {@code test} from the registry, as {@code @Reference(target = "(consort.group=test)")} does,
 * adds to a number that all share, writes pairs that belong together with one session from its start to its end, watches, and counts what happened.
 * Its interface for tests uses types of the JDK alone.
 */
public final class MemoryLoad implements BundleActivator, Function<String, Map<String, String>> {

    private static final String REGION = "memory";
    private static final long SIZE = 1 << 20;
    private static final long FAR = 500_000;
    private static final String FILTER = "(consort.group=test)";
    private static final long PAUSE_NANOS = 1_000_000;

    private final AtomicLong added = new AtomicLong();
    private final AtomicLong kept = new AtomicLong();
    private final AtomicLong torn = new AtomicLong();
    private final Map<String, AtomicLong> others = new ConcurrentHashMap<>();
    private final RecordingListener listener = new RecordingListener();
    private volatile boolean runs = true;
    private volatile boolean submits = true;
    private volatile boolean idle;
    private volatile Memory memory;
    private BundleContext context;
    private Thread thread;

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        bundles.registerService(Function.class, this, new Hashtable<>(Map.of("test", "memory")));
        thread = new Thread(this::run, "test-memory");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void stop(BundleContext bundles) throws InterruptedException {
        runs = false;
        thread.join();
    }

    private void run() {
        Session session = null;
        Region region = null;
        for (long number = 0; runs; ) {
            Memory to = find();
            idle = !submits;
            if (to == null || !submits) {
                LockSupport.parkNanos(PAUSE_NANOS);
                continue;
            }
            if (session == null || region == null) {
                session = Session.on(to);
                region = session.region(REGION);
            }
            number += write(region, number + 1) ? 1 : 0;
            checkPair(region);
        }
    }

    /** One entry: the pair, and one more for all. */
    private boolean write(Region region, long number) {
        try {
            region.setLong(64, number);
            region.setLong(FAR, number);
            Outcome<Long> reply =
                    Outcome.of(region.getAndAdd(NumberType.LONG, 0, 1L)).join();
            if (reply.isDone()) {
                added.incrementAndGet();
                return true;
            }
            note(reply);
        } catch (ConsortException e) {
            // The region is not here yet, or the model is being updated: what was written waits in the session.
            kept.incrementAndGet();
            create();
        }
        LockSupport.parkNanos(PAUSE_NANOS);
        return false;
    }

    private void note(Outcome<Long> reply) {
        if (reply instanceof Outcome.NotExecuted<Long> no) {
            count(no.reason().name());
        } else if (reply.rejection().isPresent()) {
            create();
        } else {
            count(reply.toString());
        }
    }

    private void create() {
        if (memory.regions().isEmpty()) {
            var unused = memory.create(REGION, SIZE);
        }
    }

    /** The pair is written by all, each with one entry: both parts are one member's, always. */
    private void checkPair(Region region) {
        try {
            long first = region.getLong(FAR);
            long second = region.getLong(64);
            if (first > 0 && second == 0) {
                torn.incrementAndGet();
            }
        } catch (ConsortException e) {
            kept.incrementAndGet();
        }
    }

    private void count(String what) {
        others.computeIfAbsent(what, w -> new AtomicLong()).incrementAndGet();
    }

    /** Looks the service up once, and keeps it. */
    private Memory find() {
        if (memory == null) {
            try {
                Collection<ServiceReference<Memory>> found = context.getServiceReferences(Memory.class, FILTER);
                if (!found.isEmpty()) {
                    Memory there = context.getService(found.iterator().next());
                    there.watch(RegionWatch.of(REGION, 0, 8), listener);
                    memory = there;
                }
            } catch (InvalidSyntaxException | RuntimeException e) {
                count(e.toString());
            }
        }
        return memory;
    }

    /** {@code stop} ends the load; every command is answered with all that is known. */
    @Override
    public Map<String, String> apply(String command) {
        submits = submits && !command.equals("stop");
        Map<String, String> all = new TreeMap<>();
        all.put("idle", String.valueOf(idle));
        all.put("added", String.valueOf(added.get()));
        all.put("kept", String.valueOf(kept.get()));
        all.put("torn", String.valueOf(torn.get()));
        all.put("others", others.toString());
        all.put("observed", String.valueOf(listener.observed.get()));
        all.put("missed", String.valueOf(listener.missed.get()));
        all.put("disordered", String.valueOf(listener.disordered.get()));
        all.put("sum", String.valueOf(sum()));
        return all;
    }

    private long sum() {
        try {
            return memory == null ? 0 : Session.on(memory).region(REGION).getLong(0);
        } catch (ConsortException e) {
            return 0;
        }
    }

    /** Counts the events: each value is one more than that before. */
    private static final class RecordingListener implements RegionListener {
        private final AtomicLong observed = new AtomicLong();
        private final AtomicLong missed = new AtomicLong();
        private final AtomicLong disordered = new AtomicLong();
        private long last;

        @Override
        public void changed(long index, List<MemoryEvent> changes) {
            long value = changes.get(0).bytes().getLong(0);
            disordered.addAndGet(last > 0 && value != last + 1 ? 1 : 0);
            last = value;
            observed.set(value);
        }

        @Override
        public void compacted(long after, long to) {
            missed.incrementAndGet();
            last = 0;
        }
    }
}
