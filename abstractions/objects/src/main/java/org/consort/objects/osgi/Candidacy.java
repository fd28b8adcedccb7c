package org.consort.objects.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ProblemCode;
import org.consort.objects.osgi.Singleton.State;

/**
 * Decides whether this node is a candidate in one election. It is while all singletons of the election could start
 * here, and it is not while none could. If only some could, it leads only while no other node wants to. That is also
 * how singletons start that need each other's services. Not thread-safe.
 */
final class Candidacy {

    /** How long a better node has to win an election without a leader. */
    private static final Duration VACANCY = Duration.ofSeconds(1);

    /** Longer than a node that is no better needs to see that it has lost, and to withdraw. */
    private static final Duration CONTEST = Duration.ofSeconds(3);

    /** How long a singleton may run nowhere before that is a problem, so that a hand-over is none. */
    private static final Duration HAND_OVER = Duration.ofSeconds(2);

    /** How long a singleton may take to start or to stop before that is a problem. */
    static final Duration TRANSITION = Duration.ofSeconds(5);

    private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
    private static final Duration LAST_RETRY = Duration.ofSeconds(60);

    /** Who leads the election. */
    enum Leader {
        /** This node is not an active member, so it can't tell. */
        UNKNOWN,
        NOBODY,
        SELF,
        OTHER
    }

    /** The failures of one singleton since it last ran here. */
    private static final class Failure {
        String cause = "";
        long delayNanos;
        long dueNanos;
        boolean wasFailed;
        boolean isRestarted;
    }

    /** Measures for how long something has been true. */
    private static final class Period {
        private OptionalLong sinceNanos = OptionalLong.empty();

        boolean lasts(boolean isTrue, Duration length, long nowNanos) {
            sinceNanos = isTrue ? OptionalLong.of(sinceNanos.orElse(nowNanos)) : OptionalLong.empty();
            return isTrue && nowNanos - sinceNanos.getAsLong() >= length.toNanos();
        }
    }

    private final String id;
    private final Map<String, Failure> failures = new HashMap<>();
    private final Map<String, Period> activations = new HashMap<>();
    private final Period vacancy = new Period();
    private final Period contest = new Period();
    private final Period outage = new Period();
    private boolean isCandidate;
    private List<Problem> problems = List.of();

    /** @param id the ID of the election's condition */
    Candidacy(String id) {
        this.id = id;
    }

    boolean isCandidate() {
        return isCandidate;
    }

    List<Problem> problems() {
        return problems;
    }

    /**
     * Decides again. Must be called about once a second.
     *
     * @param isContested tells whether another node waits for the leadership
     */
    void update(List<Singleton> singletons, Leader leader, BooleanSupplier isContested, long nowNanos) {
        // A component is absent for a moment while it is restarted.
        failures.entrySet()
                .removeIf(failure ->
                        singletons.stream().noneMatch(each -> each.identity().equals(failure.getKey()))
                                && !(failure.getValue().isRestarted && isDelayed(failure.getValue(), nowNanos)));
        singletons.forEach(singleton -> recordFailure(singleton, nowNanos));
        List<Singleton> enabled = singletons.stream()
                .filter(each -> each.state() != State.DISABLED)
                .toList();
        long startable =
                enabled.stream().filter(each -> canStart(each, nowNanos)).count();
        boolean isPartial = startable > 0 && startable < enabled.size();
        boolean isVacant = vacancy.lasts(leader == Leader.NOBODY, VACANCY, nowNanos);
        boolean yields =
                contest.lasts(isPartial && leader == Leader.SELF && isContested.getAsBoolean(), CONTEST, nowNanos);
        isCandidate = isPartial ? isVacant || isCandidate && leader != Leader.OTHER && !yields : startable > 0;
        report(enabled.isEmpty() ? singletons : enabled, leader, startable > 0, nowNanos);
    }

    private void recordFailure(Singleton singleton, long nowNanos) {
        if (singleton.state() == State.ACTIVE) {
            failures.remove(singleton.identity());
            return;
        }
        boolean hasFailed = singleton.state() == State.FAILED;
        Failure failure = hasFailed
                ? failures.computeIfAbsent(singleton.identity(), identity -> new Failure())
                : failures.get(singleton.identity());
        if (failure == null) {
            return;
        }
        if (hasFailed) {
            failure.cause = singleton.cause();
            if (!isDelayed(failure, nowNanos)) {
                failure.delayNanos =
                        Math.min(Math.max(2 * failure.delayNanos, FIRST_RETRY.toNanos()), LAST_RETRY.toNanos());
                failure.dueNanos = nowNanos + failure.delayNanos;
                // If it has stayed failed, this node has kept the leadership, and no new term activates it again.
                failure.isRestarted = failure.wasFailed;
                if (failure.isRestarted) {
                    singleton.restart().run();
                }
            }
        }
        failure.wasFailed = hasFailed;
    }

    private static boolean isDelayed(Failure failure, long nowNanos) {
        return failure.delayNanos > 0 && nowNanos - failure.dueNanos < 0;
    }

    private boolean canStart(Singleton singleton, long nowNanos) {
        Failure failure = failures.get(singleton.identity());
        return singleton.state() == State.OFFERED
                || singleton.state() != State.WAITING && (failure == null || !isDelayed(failure, nowNanos));
    }

    private void report(List<Singleton> singletons, Leader leader, boolean canStartAny, long nowNanos) {
        boolean runsNowhere = outage.lasts(
                (leader == Leader.NOBODY || leader == Leader.SELF)
                        && singletons.stream().anyMatch(Candidacy::lacksSomething),
                HAND_OVER,
                nowNanos);
        List<Problem> found = new ArrayList<>();
        activations
                .keySet()
                .retainAll(singletons.stream().map(Singleton::identity).toList());
        for (Singleton singleton : singletons) {
            String name = singleton.name();
            Failure failure = failures.get(singleton.identity());
            if (isStuck(singleton, nowNanos)) {
                found.add(stuck(name));
            } else if (lacksSomething(singleton)) {
                String text = name + ": " + singleton.cause() + ". The singleton of '" + id + "' ";
                if (runsNowhere) {
                    found.add(ProblemCode.COMPONENT_WAITING.of(name, text + "runs nowhere"));
                } else if (leader == Leader.OTHER && !canStartAny && singleton.state() == State.WAITING) {
                    found.add(ProblemCode.COMPONENT_LIMITED.of(name, text + "can't move to this node"));
                }
            } else if (failure != null && singleton.state() != State.OFFERED) {
                // While another node leads, this one has no chance to prove that it has recovered.
                boolean isPast = leader == Leader.OTHER && !isDelayed(failure, nowNanos);
                found.add((isPast ? ProblemCode.COMPONENT_LIMITED : ProblemCode.COMPONENT_FAILED)
                        .of(
                                name,
                                name + ": " + failure.cause + ". The singleton of '" + id
                                        + "' has failed to start here. "
                                        + (leader == Leader.OTHER
                                                ? "Another node leads"
                                                : "It runs nowhere, and is tried again")));
            }
        }
        problems = List.copyOf(found);
    }

    private boolean isStuck(Singleton singleton, long nowNanos) {
        return activations
                .computeIfAbsent(singleton.identity(), identity -> new Period())
                .lasts(singleton.state() == State.SATISFIED, TRANSITION, nowNanos);
    }

    /** The node does not resign: the component can't be deactivated now, so it might run beside its successor. */
    private Problem stuck(String name) {
        return ProblemCode.COMPONENT_WAITING.of(
                name,
                name + ": its activation has not returned for " + TRANSITION.toSeconds() + " s. The singleton of '" + id
                        + "' runs nowhere, and can't move: see a thread dump, or restart this node");
    }

    private static boolean lacksSomething(Singleton singleton) {
        return singleton.state() == State.WAITING || singleton.state() == State.DISABLED;
    }
}
