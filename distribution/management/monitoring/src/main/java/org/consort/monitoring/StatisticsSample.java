package org.consort.monitoring;

import java.util.Locale;
import java.util.Optional;
import org.consort.Group;
import org.consort.Statistics;

/**
 * A sample of the statistics of a group or a transport, with some values derived from them.
 *
 * @param name the name of the group or transport
 * @param values the statistics
 */
public record StatisticsSample(String name, Statistics values) {

    /** Takes a sample of a group, without waiting for its thread. */
    public static StatisticsSample by(Group group) {
        Statistics statistics = group.statistics();
        Group.Status status = group.status();
        String protocol = group.stack().protocol();
        String prefix = protocol + ".";
        Statistics.Builder all = Statistics.builder()
                .putAll(statistics)
                .put("protocol", protocol)
                .put("protocol.bypasses", 0)
                .put("primary", status.state() == Group.State.ACTIVE ? 1 : 0)
                .put("leads", status.leader().equals(Optional.of(group.self())) ? 1 : 0)
                .put("storage.fails", status.has(Group.Condition.Kind.DISK_FAILING) ? 1 : 0)
                .put(key(status.state()), 1);
        status.conditions().forEach(condition -> all.put("condition." + label(condition.kind()), 1));
        // Copy the protocol's statistics under a common prefix, so that a metric has the same name for all protocols.
        // Non-numeric values have no metric.
        for (String name : statistics.names()) {
            if (name.startsWith(prefix)) {
                all.put("protocol." + name.substring(prefix.length()), statistics.number(name, 0));
            }
        }
        if (statistics.has(prefix + "window.bytes")) {
            long credits =
                    statistics.number(prefix + "window.bytes", 0) - statistics.number(prefix + "window.used.bytes", 0);
            all.put("protocol.credits.bytes", Math.max(0, credits));
        }
        return new StatisticsSample(group.name(), all.build());
    }

    static String label(Group.Condition.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static String key(Group.State state) {
        return "state." + state;
    }

    /**
     * Returns 1 if the group has the given condition, which is one of the {@link MetricCatalogue#CONDITION_KINDS}, and
     * 0 otherwise.
     */
    public double condition(String kind) {
        return values.number("condition." + kind, 0);
    }

    /** Returns 1 if the group is in the given state, and 0 otherwise. */
    public double state(Group.State state) {
        return values.number(key(state), 0);
    }

    /** Returns a statistic as text for use as a label value, or an empty string if the sample lacks the statistic. */
    public String text(String key) {
        return values.text(key, "");
    }
}
