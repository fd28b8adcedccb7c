package org.consort.containers.load;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryEvent;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;

/**
 * An application bundle that puts load on the shared memory. It looks up the memory of the group {@code test} in the
 * service registry, as {@code @Reference(target = "(consort.group=test)")} would. Using one session for its whole
 * lifetime, it increments a counter that all members share and writes pairs of values that must appear together. It
 * also watches the counter and counts the outcomes.
 */
public final class MemoryLoad extends Load {

    private static final String REGION = "memory";
    private static final long SIZE = 1 << 20;
    private static final long FAR = 500_000;
    private static final long PAUSE_NANOS = 1_000_000;

    private final AtomicLong added = new AtomicLong();
    private final AtomicLong kept = new AtomicLong();
    private final AtomicLong torn = new AtomicLong();
    private final RecordingListener listener = new RecordingListener();
    private volatile boolean idle;
    private volatile Memory memory;

    public MemoryLoad() {
        super("memory");
    }

    @Override
    List<Runnable> tasks() {
        return List.of(this::run);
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

    /**
     * Writes the pair and increments the shared counter, all in one log entry. Returns true if the entry was
     * acknowledged.
     */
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
            // The region does not exist here yet, or the model is being updated. The writes stay buffered in the
            // session.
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
            memory.create(REGION, SIZE);
        }
    }

    /**
     * Counts a torn write if only one half of the pair is visible. Each member writes both halves in one log entry, so
     * both must always come from the same member.
     */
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

    /** Returns the memory service, which is cached after the first successful lookup. */
    private Memory find() {
        if (memory == null) {
            try {
                Memory there = service(Memory.class, "");
                if (there != null) {
                    there.watch(RegionWatch.of(REGION, 0, 8), listener);
                    memory = there;
                }
            } catch (RuntimeException e) {
                count(e.toString());
            }
        }
        return memory;
    }

    @Override
    void report(String command, Map<String, String> all) {
        all.put("idle", String.valueOf(idle));
        all.put("added", String.valueOf(added.get()));
        all.put("kept", String.valueOf(kept.get()));
        all.put("torn", String.valueOf(torn.get()));
        all.put("observed", String.valueOf(listener.observed.get()));
        all.put("missed", String.valueOf(listener.missed.get()));
        all.put("disordered", String.valueOf(listener.disordered.get()));
        all.put("sum", String.valueOf(sum()));
    }

    private long sum() {
        try {
            return memory == null ? 0 : Session.on(memory).region(REGION).getLong(0);
        } catch (ConsortException e) {
            return 0;
        }
    }

    /** Counts the watch events, and checks that each value is one higher than the previous value. */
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
