package org.consort.spring.boot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.Health;
import org.consort.Member;
import org.consort.VersionLevel;
import org.consort.monitoring.HealthFacts;

/** The application's groups, for monitoring. */
record Groups(List<Group> all) {

    Health health() {
        return Health.of(all);
    }

    /**
     * Returns the status for the application's readiness probe: out of service while the node is not
     * {@linkplain Health#isReady ready}, unless all instances share the problem. It is DOWN if a group was left, or the
     * node is not live.
     */
    String status() {
        Health health = health();
        if (!health.isLive() || all.stream().anyMatch(group -> group.state() == Group.State.LEFT)) {
            return "DOWN";
        }
        return health.atLeast(Health.Severity.NOT_READY).stream().allMatch(this::isSharedByAll)
                ? "UP"
                : "OUT_OF_SERVICE";
    }

    /**
     * Returns true if the problem is that a group is unavailable after this node has received its data. All instances
     * block together, and would take the whole application out of service. A node that is rejoining a durable group is
     * another matter, because the group runs without its vote.
     */
    private boolean isSharedByAll(Health.Problem problem) {
        Group.Status status = find(problem.subject()).orElseThrow().status();
        boolean isOutsideDurableGroup =
                status.state() == Group.State.JOINING && !status.voters().isEmpty();
        return problem.code().equals(Group.Condition.Kind.UNAVAILABLE.name())
                && status.view().isPresent()
                && !isOutsideDurableGroup;
    }

    Optional<Group> find(String name) {
        return all.stream().filter(group -> group.name().equals(name)).findFirst();
    }

    static List<Map<String, Object>> versions(List<VersionLevel> levels) {
        return levels.stream()
                .<Map<String, Object>>map(each -> new TreeMap<>(
                        Map.of("module", each.module(), "level", each.level(), "installed", each.installed())))
                .toList();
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
                            "problems", HealthFacts.problems(Health.of(group.name(), status)),
                            "failureTolerance", status.failureTolerance(),
                            "versions", versions(status.versions()),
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
