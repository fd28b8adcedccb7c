package org.consort.spring.boot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.Member;

/** The application's groups, for monitoring. */
record Groups(List<Group> all) {

    /**
     * The health status of the worst group. It is meant for readiness, so it stays UP once a node has had the group's
     * data. All instances block together, and would take the whole application out of service. An instance is out of
     * service while a part of a model has failed or is starting, or while the group runs without this instance's vote,
     * so that a rollout stops there.
     */
    String status() {
        if (all.stream().anyMatch(group -> group.state() == Group.State.LEFT)) {
            return "DOWN";
        }
        return all.stream().map(Group::status).allMatch(Groups::isInService) ? "UP" : "OUT_OF_SERVICE";
    }

    private static boolean isInService(Group.Status status) {
        if (status.state() == Group.State.ACTIVE) {
            return status.isReady();
        }
        // A durable group runs without the vote of a node that is rejoining.
        boolean isOutsideDurableGroup =
                status.state() == Group.State.JOINING && !status.voters().isEmpty();
        return status.view().isPresent() && status.areModelsReady() && !isOutsideDurableGroup;
    }

    Optional<Group> find(String name) {
        return all.stream().filter(group -> group.name().equals(name)).findFirst();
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
