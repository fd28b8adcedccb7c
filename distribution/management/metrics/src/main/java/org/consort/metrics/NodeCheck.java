package org.consort.metrics;

import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;

/** Adapts a probe to the Apache Felix health check interface. */
record NodeCheck(Probe probe, MonitoredNode node, Watchdog watchdog) implements HealthCheck {

    @Override
    public Result execute() {
        List<String> faults = probe.faults(node, watchdog);
        return faults.isEmpty()
                ? new Result(Result.Status.OK, probe.label())
                : new Result(worst(), String.join("; ", faults));
    }

    private Result.Status worst() {
        return switch (probe) {
            case LIVE -> Result.Status.CRITICAL;
            case READY -> Result.Status.TEMPORARILY_UNAVAILABLE;
            case HEALTHY -> Result.Status.WARN;
        };
    }
}
