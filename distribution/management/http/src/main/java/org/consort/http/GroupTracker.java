package org.consort.http;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.Group;
import org.consort.spi.NameSuggestions;

/** The current groups of this node. Thread-safe. */
final class GroupTracker {

    private final List<Group> groups = new CopyOnWriteArrayList<>();
    private final GroupPulses pulses = new GroupPulses();

    void add(Group group) {
        groups.add(group);
        pulses.add(group);
    }

    /** The samples of each group. */
    GroupPulses pulses() {
        return pulses;
    }

    void remove(Group group) {
        groups.remove(group);
        pulses.remove(group);
    }

    /** All groups, sorted by name. */
    List<Group> all() {
        return groups.stream().sorted(Comparator.comparing(Group::name)).toList();
    }

    /**
     * The group of this name.
     *
     * @throws Problem if there is none; its text suggests the nearest name
     */
    Group named(String name) {
        return groups.stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> missing(name));
    }

    private Problem missing(String name) {
        List<String> nearest =
                NameSuggestions.to(name, groups.stream().map(Group::name).toList());
        if (nearest.isEmpty()) {
            // This is also the case for a moment after a start.
            return new Problem(
                            Problem.UNAVAILABLE,
                            "no-groups",
                            "this node is not in any group yet: try again; 'consort status' shows why")
                    .later();
        }
        return new Problem(
                        Problem.NOT_FOUND,
                        "no-such-group",
                        "no group '" + name + "' on this node; closest match: '" + nearest.get(0) + "'")
                .with("nearest", nearest.get(0));
    }
}
