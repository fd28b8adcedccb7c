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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.Health.Problem;
import org.consort.PlainText;
import org.consort.View;
import org.consort.commands.Json;
import org.consort.commands.TextTable;
import org.consort.monitoring.HealthFacts;

/** The command {@code status}: waits until the node is healthy, and prints its groups and its problems. */
final class StatusCommand {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * How long the wait continues after a lasting problem is found. Components start one after the other, so a missing
     * component may appear a moment later.
     */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The conditions that do not prevent a node from counting as successfully started. */
    private static final Set<String> TOLERATED_AT_START = Stream.of(
                    Group.Condition.Kind.CERTIFICATE_EXPIRING,
                    Group.Condition.Kind.ENTRIES_OVERWRITTEN,
                    Group.Condition.Kind.MODEL_DEGRADED,
                    Group.Condition.Kind.NOT_VOTING,
                    Group.Condition.Kind.SECURITY_TRANSITION,
                    Group.Condition.Kind.VOTER_MISSING,
                    Group.Condition.Kind.STORE_NEARLY_FULL)
            .map(Enum::name)
            .collect(Collectors.toSet());

    private final Supplier<List<Group>> groups;
    private final Supplier<Health> check;
    private List<Group> seen = List.of();
    private Health health = new Health(List.of());
    private boolean isLocal;

    StatusCommand(Supplier<List<Group>> groups, Supplier<Health> check) {
        this.groups = groups;
        this.check = check;
    }

    /**
     * Sets whether only the health of this node counts. If so, the node counts as successfully started even if, for
     * example, another voter is still missing.
     */
    StatusCommand local(boolean only) {
        isLocal = only;
        return this;
    }

    /**
     * Repeats the check until the container is healthy, a problem is permanent, or the timeout has passed. Prints what
     * it is waiting for in the meantime.
     */
    StatusCommand await(Duration timeout, LongSupplier nanoTime, PrintStream progress) throws InterruptedException {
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
        return counted().findAny().isEmpty();
    }

    /** Returns the problems that make the command fail. */
    private Stream<Problem> counted() {
        return health.atLeast(Health.Severity.DEGRADED).stream()
                .filter(problem -> !isLocal || !TOLERATED_AT_START.contains(problem.code()));
    }

    /** Returns true if there is a lasting problem, no group is still joining, and the HTTP server is not still due. */
    private boolean needsOperator() {
        return counted().anyMatch(Problem::isLasting)
                && !health.problems().contains(DeferredHttpStart.PENDING)
                && seen.stream().noneMatch(group -> group.state() == Group.State.JOINING);
    }

    void print(PrintStream out, boolean json) {
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("running", true);
            all.put("pid", ProcessHandle.current().pid());
            all.putAll(HealthFacts.of(health));
            all.put("healthy", isGood());
            all.put("groups", seen.stream().map(StatusCommand::describe).toList());
            out.println(PlainText.line(new String(Json.write(all), StandardCharsets.UTF_8)));
            return;
        }
        out.println("running, pid " + ProcessHandle.current().pid());
        if (!seen.isEmpty()) {
            printGroups(out);
        }
        List<String> conditions = health.problems().stream()
                .filter(problem -> seen.stream().anyMatch(group -> isCondition(problem, group)))
                .map(Problem::message)
                .toList();
        for (Problem problem : health.problems()) {
            if (!conditions.contains(problem.message())) {
                out.println((problem.severity() == Health.Severity.NOTICE ? "notice: " : "problem: ")
                        + PlainText.line(problem.message()));
            }
        }
    }

    private static boolean isCondition(Problem problem, Group group) {
        return problem.subject().equals(group.name())
                && Stream.of(Group.Condition.Kind.values())
                        .anyMatch(kind -> kind.name().equals(problem.code()));
    }

    private List<Problem> conditions(Group group) {
        return health.problems().stream()
                .filter(problem -> isCondition(problem, group))
                .toList();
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
            if (!conditions(group).isEmpty()) {
                out.println(group.name() + " is " + group.state() + ":");
            }
            List<String> printed = new ArrayList<>();
            for (Problem condition : conditions(group)) {
                // Skip a condition that was already printed, because the reason why a group is blocked may quote
                // another condition.
                if (printed.stream().noneMatch(earlier -> earlier.contains(condition.message()))) {
                    printed.add(condition.message());
                    List.of(condition.message().split("; ")).forEach(part -> out.println("  " + PlainText.line(part)));
                }
            }
        }
    }

    private void check() {
        health = check.get();
        seen = groups.get();
    }

    private String waitingFor() {
        return seen.stream()
                .filter(group -> counted().anyMatch(problem -> isCondition(problem, group)))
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
