package org.consort.monitoring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Health;

/** Converts a node's health to the maps and lists that the HTTP API, the command line and the Actuator show. */
public final class HealthFacts {

    private HealthFacts() {}

    /** Returns whether the node is live, ready and healthy, and its problems. */
    public static Map<String, Object> of(Health health) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("live", health.isLive());
        facts.put("ready", health.isReady());
        facts.put("healthy", health.isHealthy());
        facts.put("problems", problems(health));
        return facts;
    }

    /** Returns the code, subject, severity and message of each problem. */
    public static List<Map<String, Object>> problems(Health health) {
        return health.problems().stream().map(HealthFacts::of).toList();
    }

    private static Map<String, Object> of(Health.Problem problem) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("code", problem.code());
        facts.put("subject", problem.subject());
        facts.put("severity", problem.severity().name());
        facts.put("message", problem.message());
        return facts;
    }
}
