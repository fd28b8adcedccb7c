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
     * Returns the health status of the least healthy group. The status is meant for a readiness probe, so it stays UP
     * once a node has received the group's data, even if the group blocks: all instances block together, and would
     * otherwise take the whole application out of service. An instance is out of service while a part of a model has
     * failed, is starting or is missing, or while the group runs without this instance's vote, so that a rolling
     * deployment stops at that instance.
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
        // A node that is rejoining a durable group is out of service, because the group runs without its vote.
        boolean isOutsideDurableGroup =
                status.state() == Group.State.JOINING && !status.voters().isEmpty();
        return status.view().isPresent() && status.areModelsReady() && !isOutsideDurableGroup;
    }

    Optional<Group> find(String name) {
        return all.stream().filter(group -> group.name().equals(name)).findFirst();
    }

    /** Returns a summary of each group, by the group's name. */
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
