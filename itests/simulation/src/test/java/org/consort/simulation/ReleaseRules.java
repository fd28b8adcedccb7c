package org.consort.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/**
 * Simulates the application of an {@link OperatorRun} that rolls out {@linkplain Release releases}, and checks these
 * rules for its service:
 *
 * <ul>
 *   <li><em>True</em>: every acknowledged result stays true, and reads are linearizable.
 *   <li><em>Once</em>: without a fault, no object executes a call that was acknowledged before the object existed. Even
 *       with faults, no release with a different business rule executes an acknowledged call.
 *   <li><em>Honest</em>: a node whose object can't load the state is never ready.
 *   <li><em>Warned</em>: no replica fails for differing fields, unless the application hides its business rule in a
 *       non-final field. The failure ends the run, because the rollout can't continue.
 * </ul>
 */
final class ReleaseRules {
    private static final long CALL_GAP_NANOS = 60 * VirtualClock.MILLI;
    private static final int UNKNOWN_POSITION = -1;

    /** The state of the simulated application in one container. */
    private static final class Instance {
        final Group group;
        final Release release;
        Optional<Registration> object = Optional.empty();
        boolean isRegistering;
        long nextCallNanos;
        int open;

        Instance(Group group, Release release) {
            this.group = group;
            this.release = release;
        }

        Services services() {
            return group.get(Services.class);
        }
    }

    /**
     * An acknowledged order.
     *
     * @param position the position as in {@link Release.Receipt}, or {@link #UNKNOWN_POSITION}
     * @param time the logical time of the acknowledgement, which is the number of acknowledgements so far
     */
    private record Acknowledged(int position, int quantity, long time) {

        /**
         * Returns true if the acknowledgement is consistent with the order's actual position. A large order without a
         * receipt may have been refused; only a read can guarantee that it was accepted.
         */
        boolean isTrueAt(int actualPosition) {
            return position == UNKNOWN_POSITION
                    ? actualPosition > 0 || quantity > Release.SMALL_ORDER
                    : actualPosition == position;
        }
    }

    private final SeededRandom random;
    private final VirtualClock clock;
    private final String algorithm;
    private final ReleaseFlaw flaw;

    /** True if orders return no result, so that comparing results cannot reveal a changed business rule. */
    private final boolean isSilent;

    /**
     * True if releases are named after their business rule, so that releases with different types can serve together.
     */
    private final boolean namesReleases;

    private final Map<SimMachine, Instance> instances = new HashMap<>();
    private final Map<SimMachine, Release> installed = new HashMap<>();
    private final List<Release> releases = new ArrayList<>(List.of(new Release(10, false, true)));
    private final Map<String, Acknowledged> acknowledged = new TreeMap<>();
    private final Map<String, Set<Integer>> appliedRules = new HashMap<>();
    private final Set<String> notExecuted = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private Release current = releases.get(0);

    /** The longest list of accepted orders that any read has returned. */
    private List<String> known = List.of();

    private int acknowledgedPositions;
    private long time;
    private int orders;
    private boolean isCalling = true;
    private boolean mayLose;
    private boolean mayReplay;

    ReleaseRules(long seed, VirtualClock clock, ReleaseFlaw flaw) {
        this.random = new SeededRandom(seed ^ 0x5E41);
        this.clock = clock;
        this.flaw = flaw;
        this.algorithm = flaw != ReleaseFlaw.NONE || random.chance(0.8) ? ServiceSpec.ACTIVE : ServiceSpec.HOT_STANDBY;
        this.isSilent = flaw == ReleaseFlaw.MIXED_RELEASES || flaw == ReleaseFlaw.HIDDEN_RULE || random.chance(0.5);
        this.namesReleases = flaw != ReleaseFlaw.HIDDEN_RULE && random.chance(0.3);
    }

    /** Returns how often each notable situation has occurred. */
    Map<String, Integer> counts() {
        return counts;
    }

    void count(String situation) {
        counts.merge(situation, 1, Integer::sum);
    }

    // ---- releases

    /** Returns the release that is installed on new machines. */
    Release current() {
        return current;
    }

    /** Returns all releases that can load the state, newest first. */
    List<Release> workingReleases() {
        return releases.stream().filter(Release::canLoad).distinct().toList();
    }

    Release nextRelease() {
        Release next = new Release(
                random.pick(List.of(3, 5, 10)), current.hasNewTypes() ^ random.chance(0.4), random.chance(0.8));
        releases.add(0, next);
        return next;
    }

    void setCurrent(Release release) {
        current = release;
    }

    /** Installs a release, which the machine runs from its next start. */
    void install(SimMachine machine, Release release) {
        installed.put(machine, release);
    }

    Release installed(SimMachine machine) {
        return installed.getOrDefault(machine, current);
    }

    /** Replaces the object of a running node, as the update of an application's bundle does. */
    CompletableFuture<Void> replaceObject(SimMachine machine) {
        CompletableFuture<Void> replaced = new CompletableFuture<>();
        machine.execute(() -> {
            Optional.ofNullable(instances.remove(machine))
                    .flatMap(old -> old.object)
                    .ifPresent(Registration::close);
            replaced.complete(null);
        });
        return machine.group().isEmpty() ? CompletableFuture.completedFuture(null) : replaced;
    }

    /** Returns true if the machine hosts a replica. One machine in three only calls the service. */
    static boolean hasObject(SimMachine machine, List<SimMachine> roster) {
        return machine == roster.get(0) || Integer.parseInt(machine.name().substring(1)) % 3 != 2;
    }

    /**
     * Returns true if the application on a running machine has started and has registered its replica, if it has one.
     */
    boolean hasStarted(SimMachine machine, List<SimMachine> roster) {
        Instance instance = instances.get(machine);
        return instance != null
                && machine.group().filter(group -> group == instance.group).isPresent()
                && (instance.object.isPresent() || !hasObject(machine, roster));
    }

    /**
     * Returns true if the only problem of a node is that an unfinished rollout depends on one replica. The operator
     * resolves that by continuing with the next node.
     */
    boolean onlyWarnsOfRollout(Group group, List<SimMachine> roster) {
        long installedReleases = roster.stream()
                .filter(machine -> hasObject(machine, roster))
                .map(this::installed)
                .distinct()
                .count();
        return installedReleases > 1
                && group.status().conditions().stream()
                        .filter(condition -> condition.kind() != Kind.ENTRIES_OVERWRITTEN)
                        .allMatch(condition -> condition.message().contains("no failure can be tolerated"));
    }

    static boolean says(SimMachine machine, String text) {
        return says(machine, Kind.MODEL_FAILED, text);
    }

    static boolean says(SimMachine machine, Kind kind, String text) {
        return machine.group().stream()
                .flatMap(group -> group.status().conditions().stream())
                .anyMatch(condition ->
                        condition.kind() == kind && condition.message().contains(text));
    }

    // ---- the application

    void step(SimMachine machine, List<SimMachine> roster, boolean isPaused) {
        if (says(machine, "other values in the fields")) {
            throw new AssertionError("Warned: " + machine.name() + " says that its object differs, and does not serve");
        } else if (!violations.isEmpty()) {
            throw new AssertionError(violations.get(0));
        } else if (machine.group().isEmpty() || isPaused) {
            return;
        }
        Group group = machine.group().get();
        Release release = installed.computeIfAbsent(machine, same -> current);
        Instance instance = instances.compute(
                machine, (same, last) -> last != null && last.group == group ? last : new Instance(group, release));
        if (!instance.isRegistering && hasObject(machine, roster)) {
            instance.isRegistering = true;
            machine.execute(() -> register(machine, instance));
        } else if (instance.object.isPresent()
                && !instance.release.canLoad()
                && group.status().isReady()) {
            violations.add("Honest: " + machine.name() + " is ready, although its object can't load the state");
        }
        if (flaw == ReleaseFlaw.UNCHECKED_REPLAY && says(machine, "the replay")) {
            machine.execute(() -> instance.services().acceptReplay(Release.SERVICE));
        }
        if (isCalling && clock.nowNanos() >= instance.nextCallNanos) {
            instance.nextCallNanos = clock.nowNanos() + CALL_GAP_NANOS;
            instance.open++;
            machine.execute(() -> call(machine, instance));
        }
    }

    private void register(SimMachine machine, Instance instance) {
        if (instances.get(machine) != instance) {
            return;
        }
        long created = time;
        instance.object = Optional.of(instance.release.register(
                instance.services(), algorithm, name(instance.release), flaw == ReleaseFlaw.HIDDEN_RULE, id -> {
                    if (flaw == ReleaseFlaw.NONE && algorithm.equals(ServiceSpec.ACTIVE)) {
                        checkRule(id, instance.release);
                    }
                    Acknowledged earlier = acknowledged.get(id);
                    if (earlier != null && earlier.time() <= created) {
                        count("replayed calls");
                        if (!mayReplay && flaw != ReleaseFlaw.UNCHECKED_REPLAY) {
                            violations.add(
                                    "Once: a new object at " + machine.name() + " has executed " + id + " again");
                        }
                    }
                }));
    }

    private void checkRule(String id, Release release) {
        Set<Integer> rules = appliedRules.computeIfAbsent(id, first -> new TreeSet<>());
        if (rules.add(release.mostPerOrder()) && acknowledged.containsKey(id) && !mayLose) {
            violations.add("Once: " + release + " has executed " + id + ", which another release had answered");
        }
    }

    private Optional<String> name(Release release) {
        return flaw.mixesReleases()
                ? Optional.of("any")
                : Optional.of("limit " + release.mostPerOrder()).filter(name -> namesReleases);
    }

    private void call(SimMachine machine, Instance instance) {
        CompletableFuture<?> done = random.chance(0.3) ? read(machine, instance) : reserve(instance);
        done.whenComplete((result, failure) -> instance.open--);
    }

    private CompletableFuture<?> reserve(Instance instance) {
        String id = "o" + ++orders;
        int quantity = random.pick(List.of(Release.SMALL_ORDER, Release.SMALL_ORDER, 4, 8));
        CompletableFuture<Integer> result = isSilent
                ? Release.reserveSilently(instance.services(), id, quantity).thenApply(done -> UNKNOWN_POSITION)
                : instance.release.reserve(instance.services(), id, quantity, random.chance(0.3));
        return result.whenComplete((position, failure) -> {
            if (failure == null) {
                acknowledge(id, position, quantity);
            } else if (cause(failure) instanceof NotExecutedException) {
                notExecuted.add(id);
            } else if (!(cause(failure) instanceof OutcomeUnknownException)) {
                violations.add("True: " + id + " has failed with " + failure);
            }
        });
    }

    private void acknowledge(String id, int position, int quantity) {
        count("acknowledged calls");
        if (position == 0 && quantity == Release.SMALL_ORDER) {
            violations.add("True: " + id + " was refused, although every release accepts it");
        }
        acknowledged.put(id, new Acknowledged(position, quantity, ++time));
        acknowledgedPositions = Math.max(acknowledgedPositions, position);
    }

    private CompletableFuture<List<String>> read(SimMachine machine, Instance instance) {
        int least = Math.max(acknowledgedPositions, known.size());
        return Release.accepted(instance.services()).whenComplete((accepted, failure) -> {
            if (failure == null && !mayLose) {
                count("reads");
                int common = Math.min(accepted.size(), known.size());
                if (accepted.size() < least || !accepted.subList(0, common).equals(known.subList(0, common))) {
                    violations.add("True: " + machine.name() + " has read " + accepted + " after " + least
                            + " orders were accepted, and after another read had returned " + known);
                } else if (accepted.size() > known.size()) {
                    known = accepted;
                }
            }
        });
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException wrapper && wrapper.getCause() != null
                ? wrapper.getCause()
                : failure;
    }

    void setCalling(boolean now) {
        isCalling = now;
    }

    /** Returns true if all calls at these machines have completed. */
    boolean isIdle(List<SimMachine> roster) {
        return roster.stream().map(instances::get).allMatch(instance -> instance.open == 0);
    }

    // ---- the rule "True": every acknowledged result stays true, and reads are linearizable

    /**
     * Allows the group to lose its state until the next {@link #check}, for a reason that is not the service's fault.
     */
    void excuseLosses() {
        mayLose = true;
        mayReplay = true;
    }

    /**
     * Allows replays until the next {@link #check}, because replicas may stop without a chance to write a checkpoint.
     */
    void excuseReplays() {
        mayReplay = true;
    }

    /** Checks the states that the members of an idle group have read. From then on, that state must not be lost. */
    void check(List<List<String>> reads) {
        if (Set.copyOf(reads).size() > 1) {
            throw new AssertionError("True: the members read different states: " + reads);
        }
        if (!mayLose && Collections.indexOfSubList(reads.get(0), known) != 0) {
            throw new AssertionError("True: the state is " + reads.get(0) + ", but a read has returned " + known);
        }
        List<String> ids = reads.get(0).stream().map(id -> id.replace("!", "")).toList();
        if (Set.copyOf(ids).size() < ids.size() || ids.stream().anyMatch(notExecuted::contains)) {
            throw new AssertionError("True: an order is there twice, or although it was not executed: " + ids);
        }
        acknowledged.entrySet().removeIf(each -> {
            boolean isTrue = each.getValue().isTrueAt(ids.indexOf(each.getKey()) + 1);
            if (!isTrue && !mayLose) {
                throw new AssertionError("True: " + each + " is no longer true: " + ids);
            }
            return !isTrue;
        });
        known = reads.get(0);
        acknowledgedPositions = known.size();
        mayLose = false;
        mayReplay = false;
    }
}
