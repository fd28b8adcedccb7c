package org.consort.services.machine;

import java.util.List;
import org.consort.MemberId;

/**
 * Measures the state of a service between its checkpoints, because small calls may make it grow by any amount. The
 * newest serving replica does so, since callers depend on it least. It reports to the log only if the state has grown,
 * which brings the next checkpoint forward. Group's thread.
 */
final class GrowthMeter {

    private static final int MIN_TICKS = 2;

    /** The pause between two measurements is one tick longer for each time that the state has this size. */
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

    /** Whether this replica has operations to measure, and so needs {@link #tick}. */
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
