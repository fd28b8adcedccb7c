package org.consort.shell;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.PlainText;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.commands.Extension;
import org.consort.commands.Json;
import org.consort.commands.TextTable;

/**
 * Checks whether this container is a healthy member of all its configured groups, and collects the problems if it is
 * not.
 */
final class ContainerHealth {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * How long the wait continues after a lasting problem is found. Components start one after the other, so a missing
     * component may appear a moment later.
     */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The conditions that do not prevent a node from counting as successfully started. */
    private static final Set<Group.Condition.Kind> TOLERATED_AT_START = Set.of(
            Group.Condition.Kind.ENTRIES_OVERWRITTEN,
            Group.Condition.Kind.MODEL_DEGRADED,
            Group.Condition.Kind.NOT_VOTING,
            Group.Condition.Kind.SECURITY_TRANSITION,
            Group.Condition.Kind.VOTER_MISSING,
            Group.Condition.Kind.STORE_NEARLY_FULL);

    private final Supplier<List<Group>> groups;
    private final Supplier<List<Problems.Problem>> problems;
    private final Function<Group, List<Extension.Fault>> checks;
    private List<Group> seen = List.of();
    private List<Problems.Problem> wrong = List.of();
    private boolean isGood;
    private boolean isLocal;

    /** Creates a health check. {@code checks} runs the extensions' health checks for a group. */
    ContainerHealth(
            Supplier<List<Group>> groups,
            Supplier<List<Problems.Problem>> problems,
            Function<Group, List<Extension.Fault>> checks) {
        this.checks = checks;
        this.groups = groups;
        this.problems = problems;
    }

    /**
     * Sets whether only the health of this node counts. If so, the node counts as successfully started even if, for
     * example, another voter is still missing.
     */
    ContainerHealth local(boolean only) {
        isLocal = only;
        return this;
    }

    /**
     * Repeats the check until the container is healthy, a problem is permanent, or the timeout has passed. Prints what
     * it is waiting for in the meantime.
     */
    ContainerHealth await(Duration timeout, LongSupplier nanoTime, PrintStream progress) throws InterruptedException {
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        String printed = "";
        check();
        long giveUpAt = Long.MAX_VALUE;
        while (!isGood() && nanoTime.getAsLong() < deadline) {
            if (!needsOperator()) {
                giveUpAt = Long.MAX_VALUE;
            } else if (nanoTime.getAsLong() >= giveUpAt) {
                break;
            } else {
                giveUpAt = Math.min(giveUpAt, nanoTime.getAsLong() + GRACE_NANOS);
            }
            String waiting = waitingFor();
            if (!waiting.isEmpty() && !waiting.equals(printed)) {
                progress.println(PlainText.line(waiting));
                printed = waiting;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LockSupport.parkNanos(POLL_NANOS);
            check();
        }
        return this;
    }

    /** Returns true if the container was healthy at the last check. */
    boolean isGood() {
        return isGood;
    }

    /**
     * Returns true if the group is active and has no conditions other than tolerated ones. An active group may still
     * have a warning, for example about a failing disk.
     */
    private boolean isHealthy(Group group) {
        Group.Status status = group.status();
        return status.state() == Group.State.ACTIVE
                && status.conditions().stream()
                        .allMatch(condition -> isLocal && TOLERATED_AT_START.contains(condition.kind()));
    }

    /** Returns true if there is a lasting problem and no group is still joining. */
    private boolean needsOperator() {
        return wrong.stream().anyMatch(Problems.Problem::lasting)
                && seen.stream().noneMatch(group -> group.state() == Group.State.JOINING);
    }

    void print(PrintStream out, boolean json, List<String> notices) {
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("running", true);
            all.put("pid", ProcessHandle.current().pid());
            all.put("healthy", isGood());
            all.put("groups", seen.stream().map(ContainerHealth::describe).toList());
            all.put("problems", wrong.stream().map(Problems.Problem::text).toList());
            all.put("notices", notices);
            out.println(PlainText.line(new String(Json.write(all), StandardCharsets.UTF_8)));
            return;
        }
        out.println("running, pid " + ProcessHandle.current().pid());
        if (!seen.isEmpty()) {
            printGroups(out);
        }
        for (Group group : seen) {
            group.status().versions().stream()
                    .filter(each -> each.level() < each.installed())
                    .forEach(each -> out.println(group.name() + ": '" + each.module()
                            + (each.level() == VersionLevel.NONE
                                    ? "' is installed, but not in the group. When all nodes have it"
                                    : "' is at version level " + each.level() + " of " + each.installed()
                                            + ". When all nodes are upgraded")
                            + ", run 'consort versions raise'"));
        }
        notices.forEach(notice -> out.println("notice: " + PlainText.line(notice)));
        wrong.stream()
                .filter(problem -> !isCondition(problem.text()))
                .forEach(problem -> out.println("problem: " + PlainText.line(problem.text())));
    }

    private boolean isCondition(String text) {
        return seen.stream()
                .flatMap(group -> group.status().conditions().stream())
                .anyMatch(condition -> condition.message().equals(text));
    }

    private void printGroups(PrintStream out) {
        TextTable table = new TextTable(List.of("group", "state", "view", "members", "epoch", "self"));
        for (Group group : seen) {
            Optional<View> view = group.status().view();
            Object number = view.<Object>map(View::number).orElse("-");
            table.row(Stream.of(
                            group.name(),
                            group.state(),
                            number,
                            view.map(View::size).orElse(0),
                            group.epoch(),
                            group.self())
                    .map(String::valueOf)
                    .toList());
        }
        table.print(out);
        for (Group group : seen) {
            Group.Status status = group.status();
            if (!status.conditions().isEmpty()) {
                out.println(group.name() + " is " + status.state() + ":");
            }
            List<String> printed = new ArrayList<>();
            for (Group.Condition condition : status.conditions()) {
                // Skip a condition that was already printed, because the reason why a group is blocked may quote
                // another condition.
                if (printed.stream().noneMatch(earlier -> earlier.contains(condition.message()))) {
                    printed.add(condition.message());
                    List.of(condition.message().split("; ")).forEach(part -> out.println("  " + PlainText.line(part)));
                }
            }
            status.rescueFiles()
                    .forEach(
                            file -> out.println(
                                    group.name() + ": " + file
                                            + " has state that the group may lack. Read it with 'consort log', and restore or delete it"));
        }
    }

    private void check() {
        seen = groups.get();
        List<Problems.Problem> found = new ArrayList<>(problems.get());
        if (seen.isEmpty() && found.isEmpty()) {
            found.add(new Problems.Problem(
                    "not in any group yet; groups are configured in etc/org.consort.group-NAME.cfg", false));
        }
        // Read each group's state only once. A group that becomes active later must not count as healthy, because the
        // extensions have not checked it.
        List<Group> active = seen.stream()
                .filter(group -> group.state() == Group.State.ACTIVE)
                .toList();
        // An extension's fault never counts as lasting, because an extension may need a while to start.
        active.forEach(group ->
                checks.apply(group).forEach(fault -> found.add(new Problems.Problem(fault.detail(), false))));
        wrong = List.copyOf(found);
        isGood = wrong.isEmpty()
                && active.size() == seen.size()
                && active.stream().allMatch(this::isHealthy);
    }

    private String waitingFor() {
        return seen.stream()
                .filter(group -> !isHealthy(group))
                .findFirst()
                .map(group -> group.name() + ": " + group.state()
                        + (group.stateDetail().isEmpty() ? "" : ", " + group.stateDetail()))
                .orElse("");
    }

    private static Map<String, Object> describe(Group group) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("group", group.name());
        facts.put("state", group.state());
        facts.put("why", group.stateDetail());
        facts.put("self", group.self());
        Group.Status status = group.status();
        facts.put("lastCopy", status.hasLastCopy());
        facts.put("failureTolerance", status.failureTolerance());
        facts.put(
                "conditions",
                status.conditions().stream()
                        .map(condition -> condition.kind().name())
                        .toList());
        facts.put(
                "rescueFiles", status.rescueFiles().stream().map(Path::toString).toList());
        Map<String, Integer> levels = new LinkedHashMap<>();
        status.versions().forEach(each -> levels.put(each.module(), each.level()));
        facts.put("versionLevels", levels);
        status.view().ifPresent(view -> {
            facts.put("view", view.number());
            facts.put("members", view.members().stream().map(m -> m.name()).toList());
        });
        return facts;
    }
}
