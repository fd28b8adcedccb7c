package org.consort.http;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;

/** The samples of each group of this node. Thread-safe. */
final class GroupPulses {

    private final Map<Group, GroupPulse> pulses = new ConcurrentHashMap<>();

    /** Begins to record a group's history. Messages are not part of it, so it costs nothing while the group is stable. */
    void add(Group group) {
        pulses.computeIfAbsent(group, GroupPulse::new).begin();
    }

    void remove(Group group) {
        Optional.ofNullable(pulses.remove(group)).ifPresent(GroupPulse::close);
    }

    GroupPulse of(Group group) {
        GroupPulse pulse = pulses.get(group);
        if (pulse == null) {
            throw new Problem(
                    Problem.NOT_FOUND, "no-such-group", "this node has just left group '" + group.name() + "'");
        }
        return pulse;
    }

    void close() {
        pulses.keySet().forEach(this::remove);
    }
}
