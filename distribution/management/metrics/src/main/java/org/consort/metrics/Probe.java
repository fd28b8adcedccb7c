package org.consort.metrics;

import java.util.List;
import java.util.Locale;
import org.consort.Health;

/**
 * The health probes of a node. They need no credentials, so the answers contain the names and states of groups, but no
 * members, addresses or reasons.
 */
enum Probe {
    LIVE(Health.Severity.NOT_LIVE),
    READY(Health.Severity.NOT_READY),
    HEALTHY(Health.Severity.DEGRADED);

    private final Health.Severity failsAt;

    Probe(Health.Severity failsAt) {
        this.failsAt = failsAt;
    }

    /** Returns the name of this probe in URLs and health check tags. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns why the probe fails; empty if it succeeds. */
    List<String> faults(Health health) {
        return health.atLeast(failsAt).stream()
                .map(Health.Problem::summary)
                .distinct()
                .toList();
    }
}
