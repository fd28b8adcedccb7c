package org.consort.metrics;

import java.util.List;
import java.util.function.Supplier;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.consort.Health;

/** Adapts a probe to the Apache Felix health check interface. */
record NodeCheck(Probe probe, Supplier<Health> health) implements HealthCheck {

    @Override
    public Result execute() {
        List<String> faults = probe.faults(health.get());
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
