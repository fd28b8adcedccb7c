package org.consort.spring.boot;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.Member;

/** The application's groups, for monitoring. */
record Groups(List<Group> all) {

    /** The health status of the worst group. */
    String status() {
        if (all.stream().anyMatch(group -> group.state() == Group.State.LEFT)) {
            return "DOWN";
        }
        return all.stream().allMatch(group -> group.state() == Group.State.ACTIVE) ? "UP" : "OUT_OF_SERVICE";
    }

    /** A summary of each group, by its name. */
    Map<String, Object> details() {
        Map<String, Object> details = new TreeMap<>();
        for (Group group : all) {
            Group.Status status = group.status();
            details.put(
                    group.name(),
                    new TreeMap<>(Map.of(
                            "state", status.state(),
                            "why", group.stateDetail(),
                            "healthy", status.isHealthy(),
                            "failureTolerance", status.failureTolerance(),
                            "self", group.self().name(),
                            "members",
                                    status.view().stream()
                                            .flatMap(view -> view.members().stream())
                                            .map(Member::name)
                                            .toList())));
        }
        return details;
    }
}
