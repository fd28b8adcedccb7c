package org.consort.monitoring;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;

/**
 * A sample of the statistics of a group or a transport, with some values derived from them.
 *
 * @param name of the group or transport
 * @param values of the statistics by name; most are numbers
 */
public record StatisticsSample(String name, Map<String, String> values) {

    /**
     * The histogram of a group that has never changed its stack, whose statistics lack it. A series should exist before
     * its first event.
     */
    private static final String NO_PAUSES = "<1ms:0 <2ms:0 <5ms:0 <10ms:0 <20ms:0 <50ms:0 <100ms:0 <1000ms:0 more:0";

    /** Takes a sample of a group, without waiting for its thread. */
    public static StatisticsSample by(Group group) {
        Map<String, String> all = new HashMap<>(group.statistics());
        String protocol = group.stack().protocol();
        String own = protocol + ".";
        Map.copyOf(all).forEach((key, value) -> {
            if (key.startsWith(own)) {
                all.put("protocol." + key.substring(own.length()), value);
            }
        });
        Group.Status status = group.status();
        all.put("protocol", protocol);
        all.put("primary", group.state() == Group.State.ACTIVE ? "1" : "0");
        all.put("leads", status.leader().equals(Optional.of(group.self())) ? "1" : "0");
        all.put("storage.fails", status.has(Group.Condition.Kind.DISK_FAILING) ? "1" : "0");
        status.conditions().forEach(condition -> all.put("condition." + label(condition.kind()), "1"));
        all.putIfAbsent("protocol.bypasses", "0");
        all.putIfAbsent("stack.pause.histogram", NO_PAUSES);
        StatisticsSample sample = new StatisticsSample(group.name(), all);
        if (all.containsKey("protocol.window.bytes")) {
            double credits = sample.number("protocol.window.bytes") - sample.number("protocol.window.used.bytes");
            all.put("protocol.credits.bytes", String.valueOf(Math.max(0, credits)));
        }
        return sample;
    }

    static String label(Group.Condition.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** 1 if the group has this one of the {@link MetricCatalogue#CONDITION_KINDS}, 0 otherwise. */
    public double condition(String kind) {
        return number("condition." + kind);
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /** A value, or an empty string if the sample lacks it. */
    public String text(String key) {
        return values.getOrDefault(key, "");
    }

    double number(String key) {
        return Double.parseDouble(values.getOrDefault(key, "0"));
    }
}
