package org.consort;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The problems of a node at one moment. Whether the node is live, ready and healthy follows from their severities
 * alone. Immutable.
 *
 * @param problems the problems, the most severe one first
 */
@Provisional
public record Health(List<Problem> problems) {

    /** What a problem means for the node, in order of decreasing severity. Each severity implies the later ones. */
    public enum Severity {
        /** Only a restart of the process helps. */
        NOT_LIVE,
        /** The node can't serve, or a rolling restart must not continue with the next node. */
        NOT_READY,
        /** The node serves, but a part of it does not work as it should. */
        DEGRADED,
        /** The node is healthy, but an operator should know. */
        NOTICE;

        /** Returns true if this severity is the given one, or worse. */
        public boolean isAtLeast(Severity other) {
            return compareTo(other) <= 0;
        }
    }

    /**
     * Something that is wrong at a node.
     *
     * @param code the kind of problem, for programs. For a group's condition, it is the name of its kind
     * @param subject the name of the group, file, bundle or component that has the problem
     * @param summary a text for clients without credentials. It may name a group, but no member, address or reason
     * @param message what happened, and what to do. Its wording may change
     * @param isLasting whether it is certain that the problem stays until an operator acts
     */
    public record Problem(
            String code, String subject, Severity severity, String summary, String message, boolean isLasting) {}

    /** Sorts the problems, and omits duplicates. */
    public Health {
        problems = problems.stream()
                .distinct()
                .sorted(Comparator.comparing(Problem::severity))
                .toList();
    }

    /** Returns the health of a node that runs these groups and nothing else, such as an embedded node. */
    public static Health of(Collection<? extends Group> groups) {
        return new Health(groups.stream()
                .flatMap(group -> of(group.name(), group.status()).problems().stream())
                .toList());
    }

    /** Returns the problems of one group. */
    public static Health of(String group, Group.Status status) {
        List<Problem> found = new ArrayList<>();
        if (status.state() != Group.State.ACTIVE && !status.has(Group.Condition.Kind.UNAVAILABLE)) {
            found.add(problem(
                    group, status, new Group.Condition(Group.Condition.Kind.UNAVAILABLE, "it is " + status.state())));
        }
        status.conditions().forEach(condition -> found.add(problem(group, status, condition)));
        status.rescueFiles()
                .forEach(
                        file -> found.add(
                                notice(
                                        "RESCUE_FILE",
                                        group,
                                        file
                                                + " has state that the group may lack. Read it with 'consort log', and restore or delete it")));
        status.versions().stream()
                .filter(each -> each.level() < each.installed())
                .forEach(each -> found.add(notice("VERSION_LEVEL_LOW", group, describe(each))));
        return new Health(found);
    }

    private static Problem problem(String group, Group.Status status, Group.Condition condition) {
        Group.Condition.Kind kind = condition.kind();
        String name = "group '" + group + "'";
        String summary = switch (kind) {
            case UNAVAILABLE -> name + " is " + status.state();
            case DISK_FAILING -> "the disk of " + name + " is failing";
            case MODEL_FAILED -> "a model of " + name + " has failed";
            case MODEL_MISSING -> "a model of " + name + " is being replaced";
            case MODEL_STARTING -> "a model of " + name + " is starting";
            case NOT_VOTING -> "the vote of this node in " + name + " does not count";
            case OTHER_GROUP -> name + " has found another group with the same name";
            case VOTER_MISSING ->
                name + " is missing a voter; further failures that it can tolerate: " + status.failureTolerance();
            default -> name + ": " + words(kind.name());
        };
        return new Problem(kind.name(), group, kind.severity(), summary, condition.message(), false);
    }

    private static Problem notice(String code, String group, String text) {
        return new Problem(
                code, group, Severity.NOTICE, "group '" + group + "': " + words(code), group + ": " + text, true);
    }

    private static String words(String code) {
        return code.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String describe(VersionLevel version) {
        return "'" + version.module()
                + (version.level() == VersionLevel.NONE
                        ? "' is installed, but not in the group. When all nodes have it"
                        : "' is at version level " + version.level() + " of " + version.installed()
                                + ". When all nodes are upgraded")
                + ", run 'consort versions raise'";
    }

    /** Returns the problems that have this severity, or a worse one. */
    public List<Problem> atLeast(Severity severity) {
        return problems.stream()
                .filter(problem -> problem.severity().isAtLeast(severity))
                .toList();
    }

    /** Returns false if the process needs a restart. */
    public boolean isLive() {
        return atLeast(Severity.NOT_LIVE).isEmpty();
    }

    /** Returns true if the node serves requests, and a rolling restart may continue with the next node. */
    public boolean isReady() {
        return atLeast(Severity.NOT_READY).isEmpty();
    }

    /** Returns true if the node has nothing worse than notices. */
    public boolean isHealthy() {
        return atLeast(Severity.DEGRADED).isEmpty();
    }
}
