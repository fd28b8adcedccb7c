package org.consort.containers.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;

/**
 * An application bundle that puts load on equilibrium agreement. It looks up the agreements of the group {@code test}
 * in the service registry, as {@code @Reference(target = "(consort.group=test)")} would. It continuously proposes a
 * higher value for its own entry in an agreement that all members share.
 */
public final class EquilibriumLoad extends Load {

    private static final long PAUSE_NANOS = 1_000_000;

    private final AtomicLong proposed = new AtomicLong();
    private final AtomicLong observed = new AtomicLong();
    private final AtomicLong waits = new AtomicLong();
    private volatile boolean idle;
    private volatile String answer = "";
    private volatile Agreement<Map<String, Long>> levels;
    private String own;

    public EquilibriumLoad() {
        super("equilibrium");
    }

    @Override
    List<Runnable> tasks() {
        own = Path.of(context.getProperty("consort.home")).getFileName().toString();
        return List.of(this::run);
    }

    private void run() {
        while (runs) {
            LockSupport.parkNanos(PAUSE_NANOS);
            boolean active = submits;
            idle = !active;
            try {
                if (active && find()) {
                    levels.propose(Map.of(own, proposed.get() + 1));
                    proposed.incrementAndGet();
                }
            } catch (ConsortException e) {
                // The agreement is not open yet, or the model is being updated.
                waits.incrementAndGet();
                levels.open();
                LockSupport.parkNanos(10 * PAUSE_NANOS);
            }
        }
    }

    /** Returns true if the agreement is available. It is cached after the first successful lookup. */
    private boolean find() {
        Equilibrium found = levels == null ? service(Equilibrium.class, "") : null;
        if (found != null) {
            Agreement<Map<String, Long>> all = found.agreement("levels", new MaxMap());
            all.onSettled(0, standing -> observed.incrementAndGet());
            levels = all;
        }
        return levels != null;
    }

    /**
     * Adds this bundle's counters to the report. The command {@code freeze} also freezes the agreement, which commits
     * the group to its current value.
     */
    @Override
    void report(String command, Map<String, String> all) {
        all.put("own", own);
        all.put("proposed", String.valueOf(proposed.get()));
        all.put("observed", String.valueOf(observed.get()));
        all.put("waits", String.valueOf(waits.get()));
        all.put("idle", String.valueOf(idle));
        if (levels != null) {
            addStatus(command, all);
        }
        all.put("answer", answer);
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
