package org.consort.services.machine;

import java.util.List;
import org.consort.MemberId;

/**
 * Measures the size of a service's state between checkpoints, because even small calls can make the state grow by any
 * amount. The newest serving replica does the measuring, since callers depend on it least. It writes a report to the
 * log only if the state has grown, which makes the next checkpoint due earlier. Runs on the group's thread.
 */
final class GrowthMeter {

    private static final int MIN_TICKS = 2;

    /** The pause between two measurements grows by one tick for each multiple of this size in the state. */
    private static final long BYTES_PER_TICK = 2 << 20;

    private final ReplicatedService service;
    private final ObjectExecutor executor;
    private long measuredHistory;
    private boolean isMeasuring;
    private int ticks;

    GrowthMeter(ReplicatedService service, ObjectExecutor executor) {
        this.service = service;
        this.executor = executor;
    }

    /**
     * Returns true if this replica must measure the state because there are new operations, and therefore needs calls
     * of {@link #tick}.
     */
    boolean isWaiting() {
        List<MemberId> serving = service.serving();
        return service.descriptor().stateful()
                && service.state().operationCount() > 0
                && service.state().history() != measuredHistory
                && !serving.isEmpty()
                && serving.get(serving.size() - 1).equals(service.self());
    }

    void tick() {
        Checkpoint last = service.state().checkpoint();
        if (isMeasuring || !isWaiting() || ++ticks < MIN_TICKS + last.sizeBytes() / BYTES_PER_TICK) {
            return;
        }
        ticks = 0;
        isMeasuring = true;
        measuredHistory = service.state().history();
        executor.measure(sizeBytes -> {
            isMeasuring = false;
            if (sizeBytes - last.sizeBytes() >= ServiceState.CHECKPOINT_BYTES) {
                service.machine()
                        .context()
                        .submitUntilOrdered(
                                EntryCodec.size(service.name(), service.generation(), last.through(), sizeBytes));
            }
        });
    }
}
