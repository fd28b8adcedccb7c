package org.consort.simulation;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consort.Force;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.control.machine.ControlFactory;
import org.consort.database.machine.DatabaseFactory;
import org.consort.equilibrium.machine.EquilibriumFactory;
import org.consort.memory.machine.MemoryFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.service.Services;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.InterceptedProtocol;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A simulated operator who follows {@code docs/operations}. A run consists of a few random {@linkplain Task tasks},
 * some of which are disturbed by faults. After each task, the group must heal by itself, and {@link OperatorRules}
 * checks that nothing is lost. A run {@linkplain #runWithService with a service} also rolls out releases, and
 * {@link ReleaseRules} checks their results.
 */
final class OperatorRun {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorRun.class);
    private static final ProtocolStack RING = ProtocolStack.of("ring");
    private static final ProtocolStack QUORUM = ProtocolStack.of("quorum").with("election.timeout.ms", "150");
    private static final ProtocolStack DURABLE = QUORUM.with("storage", "durable");
    private static final int TASKS = 3;
    private static final long STEP_MILLIS = 20;

    /** The time within which the group must heal (the rule Heals): 80 suspicion timeouts. */
    private static final long HEAL_MILLIS = 20_000;

    /** The deliberate actions of an operator. */
    enum Task {
        RESTART,
        REPLACE,
        SCALE,
        EDIT,
        UPDATE,
        REFRESH,
        SWITCH,
        RESTORE,
        FORCE,
        BOOT_FORGOTTEN,
        BLOCK_LISTENER,
        CORRECT_PROTOCOL,
        /** Rolls out a release of the service. Used only in a run with a service. */
        RELEASE,
        /** Changes the security level or the secret. Used only in a run with security. */
        SECURE,
        /**
         * Starts and stops module versions at random. Used only if a test requests it, because it leaves other tasks
         * without the modules that they expect.
         */
        SHUFFLE_MODULES
    }

    private static final List<Task> GROUP_TASKS =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Task.RELEASE, Task.SECURE, Task.SHUFFLE_MODULES)));

    /** The machines to which a task is applied: one, all in turn, or all at once. */
    private enum Scope {
        ONE,
        IN_TURN,
        ALL_AT_ONCE
    }

    /** The ways in which an operator replaces the release that a node runs. */
    private enum Deployment {
        IN_PLACE,
        RESTART,
        KILL
    }

    /** The faults that can be injected. Each ends within seconds. */
    private enum Mishap {
        KILL,
        POWER_CUT,
        /** A power cut at all machines of a durable group. */
        BLACKOUT,
        PAUSE,
        PARTITION,
        SLOW_DISK
    }

    private final SeededRandom random;
    private final SimSite site;
    private final VirtualClock clock;
    private final OperatorRules rules;
    private final VoterAdjuster voters;
    private final Optional<ReleaseRules> service;
    private final List<String> story = new ArrayList<>();

    /** The machines that belong to the group, in the order of the seeds. */
    private final List<SimMachine> roster = new ArrayList<>();

    /** The machines that were taken out of service, each with its configuration at that time. */
    private final Map<SimMachine, GroupSettings> retired = new HashMap<>();

    private final Set<SimMachine> all = new LinkedHashSet<>();
    private final Map<SimMachine, Long> pausedUntilNanos = new HashMap<>();

    /** The number of times that each machine's process has been killed. */
    private final Map<SimMachine, Long> processes = new HashMap<>();

    /** The nodes whose protocols are about to throw an exception. */
    private final Set<String> faulty;

    private final View.Policy policy;
    private ProtocolStack stack;
    private long dampingMillis = 50;
    private long faultsEndNanos;
    private Optional<SecurityTasks> security = Optional.empty();

    private OperatorRun(long seed, SimSite site, Set<String> faulty, Optional<ReleaseRules> service) {
        this.faulty = faulty;
        this.service = service;
        this.random = new SeededRandom(seed ^ 0x0BE7);
        this.site = site;
        this.clock = site.clock();
        this.rules = new OperatorRules(clock, 200);
        this.voters = new VoterAdjuster(clock, roster);
        this.stack = List.of(RING, QUORUM, DURABLE).get(Math.floorMod(seed, 3));
        this.policy = stack.equals(RING) && random.chance(0.3) ? View.Policy.LAST_SURVIVOR : View.Policy.MAJORITY;
    }

    /** Runs the given tasks, or random tasks if none are given. */
    static void run(long seed, Task... tasks) {
        run(seed, List.of(tasks), Optional.empty(), Optional.empty());
    }

    /** Runs releases of a service and other random tasks. Returns {@link ReleaseRules#counts}. */
    static Map<String, Integer> runWithService(long seed, ReleaseFlaw flaw) {
        SeededRandom random = new SeededRandom(~seed);
        List<Task> tasks = List.of(Task.RELEASE, random.pick(GROUP_TASKS), Task.RELEASE);
        return run(seed, tasks, Optional.of(flaw), Optional.empty())
                .service
                .orElseThrow()
                .counts();
    }

    /** Runs changes of the security level or the secret, and another random task. */
    static void runWithSecurity(long seed, SecurityRules.Flaw flaw) {
        List<Task> tasks = List.of(Task.SECURE, new SeededRandom(~seed).pick(GROUP_TASKS), Task.SECURE);
        run(seed, tasks, Optional.empty(), Optional.of(flaw));
    }

    private static OperatorRun run(
            long seed, List<Task> tasks, Optional<ReleaseFlaw> service, Optional<SecurityRules.Flaw> security) {
        List<ModelFactory> models = new ArrayList<>(
                List.of(new DatabaseFactory(), new MemoryFactory(), new ControlFactory(), new EquilibriumFactory()));
        service.ifPresent(flaw -> models.add(flaw.services()));
        Set<String> faulty = new HashSet<>();
        BiConsumer<String, String> bug = (node, method) -> {
            if (method.equals("flush") && faulty.remove(node)) {
                throw new IllegalStateException("planted");
            }
        };
        try (SimSite site = new SimSite(
                seed,
                List.of(
                        new InterceptedProtocol("ring", new RingFactory(), bug),
                        new InterceptedProtocol("quorum", new QuorumFactory(), bug)),
                models)) {
            OperatorRun run = new OperatorRun(
                    seed, site, faulty, service.map(flaw -> new ReleaseRules(seed, site.clock(), flaw)));
            run.security = security.map(flaw -> new SecurityTasks(
                    run, site, run.random, new SecurityRules(site.clock(), flaw, () -> run.faultsEndNanos)));
            try {
                run.work(tasks);
                return run;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ": " + e.getMessage() + "\n  " + String.join("\n  ", run.story)
                                + describe(run.all),
                        e);
            }
        }
    }

    private void work(List<Task> given) {
        for (int i = random.pick(List.of(1, 2, 3, 3, 3, 3, 4, 5)); i > 0; i--) {
            newMachine();
        }
        tell(roster.size() + " nodes, " + stack + ", " + policy);
        roster.forEach(this::start);
        healAndCheck();
        for (int i = 0; i < (given.isEmpty() ? TASKS : given.size()); i++) {
            pass(random.between(200, 1_000));
            perform(given.isEmpty() ? random.pick(GROUP_TASKS) : given.get(i));
            healAndCheck();
        }
    }

    private void perform(Task task) {
        Scope scope = random.pick(List.of(Scope.values()));
        tell(task.name());
        switch (task) {
            case RESTART -> restart(scope);
            case REPLACE -> (scope == Scope.ONE ? List.of(any()) : List.copyOf(roster)).forEach(this::replace);
            case SCALE -> scale();
            case EDIT -> {
                dampingMillis++;
                each(scope, machine -> refresh(machine, List.of(), 0));
            }
            case UPDATE -> {
                Fault.Part part = random.pick(List.of(Fault.Part.values()));
                long awayMillis = random.pick(List.of(10L, 300L, 6_000L));
                tell(part + " is away for " + awayMillis + " ms");
                each(scope, machine -> machine.update(part, awayMillis));
            }
            case REFRESH -> {
                List<Fault.Part> first = new ArrayList<>();
                for (Fault.Part part : Fault.Part.values()) {
                    if (random.chance(0.4)) {
                        first.add(random.below(first.size() + 1), part);
                    }
                }
                tell("stopped before the host: " + first);
                if (!first.isEmpty()) {
                    // Without its protocol, transport or model, a node can't write a checkpoint before it stops.
                    service.ifPresent(ReleaseRules::excuseReplays);
                }
                each(scope, machine -> refresh(machine, first, random.between(1, 800)));
            }
            case SWITCH -> switchStack();
            case RESTORE -> restore();
            case FORCE -> force();
            case BOOT_FORGOTTEN -> bootForgotten();
            case BLOCK_LISTENER -> blockListener();
            case CORRECT_PROTOCOL -> correctProtocol();
            case RELEASE -> release(service.orElseThrow(), scope);
            case SECURE -> security.orElseThrow().change(roster);
            case SHUFFLE_MODULES -> shuffleModules();
        }
    }

    // ---- the tasks

    private void each(Scope scope, Function<SimMachine, CompletableFuture<Void>> action) {
        tell(scope.name());
        maybeInjectFault();
        if (scope == Scope.ALL_AT_ONCE) {
            atOnce(roster, action);
            return;
        }
        for (SimMachine machine : scope == Scope.ONE ? List.of(any()) : roster) {
            atOnce(List.of(machine), action);
            heal();
        }
    }

    /**
     * Applies the action to all these machines, and waits until it has completed on each, or a fault has killed that
     * machine's process.
     */
    void atOnce(List<SimMachine> machines, Function<SimMachine, CompletableFuture<Void>> action) {
        List<BooleanSupplier> complete = new ArrayList<>();
        for (SimMachine machine : machines) {
            rules.observe(machine);
            long process = processes.getOrDefault(machine, 0L);
            CompletableFuture<Void> done = action.apply(machine);
            complete.add(() -> done.isDone() && done.join() == null || processes.getOrDefault(machine, 0L) != process);
            clock.runUntil(clock.nowNanos() + random.between(0, 10) * VirtualClock.MILLI);
        }
        await("the command returns", () -> complete.stream().allMatch(BooleanSupplier::getAsBoolean));
    }

    private void restart(Scope scope) {
        each(scope, this::restart);
    }

    private CompletableFuture<Void> restart(SimMachine machine) {
        return stop(machine)
                .thenRun(() -> clock.after(random.between(1, 1_500) * VirtualClock.MILLI, () -> start(machine)));
    }

    private CompletableFuture<Void> crashAndRestart(SimMachine machine) {
        service.ifPresent(ReleaseRules::excuseReplays);
        kill(machine, false);
        clock.after(random.between(1, 1_500) * VirtualClock.MILLI, () -> start(machine));
        return CompletableFuture.completedFuture(null);
    }

    CompletableFuture<Void> refresh(SimMachine machine, List<Fault.Part> first, long awayMillis) {
        return machine.refresh(first, awayMillis, () -> settings(machine));
    }

    private void replace(SimMachine old) {
        // With two voters or fewer, start the replacement first, because the other nodes have no majority without the
        // old voter.
        if (roster.size() > 2 && random.chance(0.5)) {
            retire(old);
            start(newMachine());
        } else {
            start(newMachine());
            maybeInjectFault();
            heal();
            retire(old);
        }
        heal();
    }

    private void scale() {
        int size = (int) random.between(1, 5);
        tell("to " + size);
        while (roster.size() < size) {
            start(newMachine());
        }
        maybeInjectFault();
        while (roster.size() > size) {
            heal();
            retire(any());
        }
    }

    private void retire(SimMachine machine) {
        tell(machine.name() + " is retired");
        retired.put(machine, settings(machine));
        roster.remove(machine);
        if (isDurable() && roster.size() < 2) {
            await("the vote is removed", voters::adjust);
        }
        atOnce(List.of(machine), this::stop);
        // Let the other members persist the next view. Until then, a crash would make them wait for a node that never
        // returns.
        pass(100);
    }

    private void switchStack() {
        ProtocolStack next = policy == View.Policy.MAJORITY ? random.pick(List.of(RING, QUORUM, DURABLE)) : RING;
        if (next.equals(stack)) {
            next = next.with("window.bytes", String.valueOf(random.between(2, 9) << 20));
        }
        // Inject no faults while the group gives up its log. Before its first snapshot and after its last, the group is
        // only in memory.
        boolean staysDurable = isDurable() && isDurable(next);
        if (!isDurable() || staysDurable) {
            maybeInjectFault();
        }
        ProtocolStack wanted = next;
        tell("to " + wanted);
        ask(any(), group -> group.admin().changeStack(wanted));
        heal();
        stack = group(any()).stack();
    }

    private void shuffleModules() {
        maybeInjectFault();
        List<ProtocolStack> stacks = List.of(RING, RING, QUORUM, QUORUM, DURABLE);
        // As in switchStack, no fault may interrupt a change that gives up the log: see ADR 55.
        if (policy != View.Policy.MAJORITY || isDurable()) {
            stacks = List.of(stack.with("window.bytes", String.valueOf(random.between(2, 9) << 20)));
        }
        ModuleTasks modules = new ModuleTasks(this, rules, random, roster);
        modules.shuffle(stacks);
        pass(Math.max(0, faultsEndNanos - clock.nowNanos()) / VirtualClock.MILLI + 1);
        await("one group", () -> {
            modules.installNeeded();
            return modules.hasAllAnswers() && isTogether() && voters.adjust() && isHealthy();
        });
        // A stack change may have ended with an unknown outcome and still be in progress.
        await("the group serves", () -> {
            modules.installNeeded();
            return serves(any());
        });
        heal();
        // A group in memory whose nodes have all crashed may have been bootstrapped again while a model was missing.
        if (group(roster.get(0)).status().versions().stream().anyMatch(each -> each.level() == VersionLevel.NONE)) {
            ask(roster.get(0), group -> group.admin().raiseVersionLevels()).orThrow();
        }
        stack = group(any()).stack();
        modules.check(stack);
    }

    private void restore() {
        Set<String> promised = rules.promised();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        ask(any(), group -> group.admin().backup(backup)).orThrow();
        pass(random.between(0, 500));
        excuseLosses();
        atOnce(roster, this::stop);
        roster.forEach(SimMachine::moveLogAway);
        roster.get(0).restore(backup.toByteArray());
        rules.restored(promised);
        // Wait, because the clocks of the processes differ by up to a second, and a restore is refused if the clock is
        // earlier than the backup's time.
        pass(1_000);
        List<SimMachine> waiting = new ArrayList<>(roster);
        while (!waiting.isEmpty()) {
            start(waiting.remove(random.below(waiting.size())));
            pass(random.between(0, 300));
        }
    }

    /**
     * Makes half of the machines or more unreachable. The operator considers them lost and forces the group. Later, the
     * machines return.
     */
    private void force() {
        if (roster.size() == 1 || policy == View.Policy.LAST_SURVIVOR) {
            return;
        }
        excuseLosses();
        List<SimMachine> lost = new ArrayList<>(roster);
        List<SimMachine> remaining = new ArrayList<>();
        for (long i = random.between(1, roster.size() / 2); i > 0; i--) {
            remaining.add(lost.remove(random.below(lost.size())));
        }
        List<Runnable> repairs = new ArrayList<>();
        for (SimMachine machine : lost) {
            remaining.forEach(other -> repairs.add(site.cut(machine, other)));
            if (random.chance(0.5)) {
                kill(machine, true);
            }
        }
        SimMachine asked = remaining.get(0);
        tell("only " + names(remaining) + " are in reach");
        await(
                "the group blocks",
                () -> remaining.stream().allMatch(each -> group(each).state() != Group.State.ACTIVE));
        pass(500);
        ProtocolStack same = stack;
        tell("forced: "
                + ask(asked, group -> group.admin().changeStack(same, Force.IF_BLOCKED))
                        .orThrow());
        await(
                "the forced group serves",
                () -> remaining.stream().anyMatch(each -> group(each).state() == Group.State.ACTIVE));
        pass(random.between(0, 1_000));
        repairs.forEach(Runnable::run);
        lost.forEach(this::start);
        if (isDurable()) {
            pass(random.between(0, 2_000));
            for (SimMachine machine : roster) {
                if (group(machine).state() != Group.State.ACTIVE || lost.contains(machine)) {
                    kill(machine, false);
                    machine.moveLogAway();
                }
            }
            roster.forEach(this::start);
        }
    }

    private void bootForgotten() {
        if (retired.isEmpty()) {
            replace(any());
            healAndCheck();
        }
        if (random.chance(0.3)) {
            restore();
            healAndCheck();
        }
        SimMachine machine =
                random.pick(all.stream().filter(retired::containsKey).toList());
        tell(machine.name() + " boots");
        machine.start(retired.get(machine));
        pass(random.between(1, 3_000));
        for (SimMachine member : roster) {
            await(member.name() + " serves beside " + machine.name(), () -> serves(member));
        }
        if (isDurable() && roster.size() < 2) {
            // A small durable group automatically makes a joiner a voter, so that vote must be removed again.
            pass(2_000);
            await("the vote is removed", voters::adjust);
        }
        atOnce(List.of(machine), this::stop);
    }

    private void blockListener() {
        SimMachine machine = any();
        machine.blockCallbacks(5_500);
        pass(5_300);
        if (!group(machine).status().has(Kind.SLOW_CALLBACKS)) {
            throw new AssertionError("Honest: " + machine.name() + " does not name its blocked listener");
        }
    }

    /** Makes the protocol throw an exception at every member. The operator then installs a corrected bundle. */
    private void correctProtocol() {
        if (!isDurable()) {
            excuseLosses();
        }
        service.ifPresent(ReleaseRules::excuseReplays);
        roster.forEach(rules::observe);
        faulty.addAll(names(roster));
        pass(random.between(100, 2_000));
        faulty.clear();
        atOnce(roster, machine -> machine.update(Fault.Part.PROTOCOL, 10));
    }

    /** Rolls out a release. The operator rolls it back if a node reports that it is broken, and sometimes anyway. */
    private void release(ReleaseRules releases, Scope scope) {
        Release next = releases.nextRelease();
        Deployment how = random.pick(List.of(Deployment.values()));
        tell(next + " " + scope + " " + how);
        if (!isDurable() && how == Deployment.KILL) {
            excuseLosses();
        }
        Function<SimMachine, CompletableFuture<Void>> replace = switch (how) {
            case IN_PLACE -> releases::replaceObject;
            case RESTART -> this::restart;
            case KILL -> this::crashAndRestart;
        };
        List<List<SimMachine>> steps = switch (scope) {
            case ONE -> List.of(List.of(any()));
            case IN_TURN -> roster.stream().map(List::of).toList();
            case ALL_AT_ONCE -> List.of(List.copyOf(roster));
        };
        maybeInjectFault();
        List<List<SimMachine>> done = new ArrayList<>();
        boolean isBroken = false;
        for (int i = 0; i < steps.size() && !isBroken; i++) {
            done.add(steps.get(i));
            isBroken = !deploy(next, steps.get(i), replace);
        }
        if (isBroken || scope == Scope.ONE) {
            tell("rollback");
            releases.count(isBroken ? "stopped rollouts" : "rollbacks");
            done.forEach(machines -> deploy(releases.current(), machines, replace));
        } else {
            releases.setCurrent(next);
        }
    }

    /** Deploys a release to these machines. Returns false if a node reports that the release can't load the state. */
    private boolean deploy(
            Release release, List<SimMachine> machines, Function<SimMachine, CompletableFuture<Void>> replace) {
        machines.forEach(machine -> service.orElseThrow().install(machine, release));
        atOnce(machines, replace);
        if (release.canLoad() || machines.stream().noneMatch(machine -> ReleaseRules.hasObject(machine, roster))) {
            heal();
            return true;
        }
        pass((faultsEndNanos - clock.nowNanos()) / VirtualClock.MILLI + 1);
        await(
                "a node reports the broken release",
                () -> isTogether()
                        && machines.stream().anyMatch(machine -> ReleaseRules.says(machine, "unknown format")));
        return false;
    }

    /**
     * Resolves a refused replay as its error message advises, by trying earlier releases until one can replay the
     * calls.
     */
    private void resolveReplay(ReleaseRules releases) {
        SimMachine machine = roster.get(0);
        Release wanted = releases.installed(machine);
        releases.count("refused replays");
        for (Release earlier : releases.workingReleases()) {
            tell("the replay is refused; " + machine.name() + " tries " + earlier);
            releases.install(machine, earlier);
            atOnce(List.of(machine), releases::replaceObject);
            await(
                    "the replay ends",
                    () -> releases.hasStarted(machine, roster)
                            && (group(machine).status().isReady() || ReleaseRules.says(machine, "the replay")));
            if (group(machine).status().isReady()) {
                releases.install(machine, wanted);
                atOnce(List.of(machine), releases::replaceObject);
                return;
            }
        }
        throw new AssertionError("Heals: no release can replay the calls");
    }

    // ---- faults

    private void excuseLosses() {
        rules.excuseLosses();
        service.ifPresent(ReleaseRules::excuseLosses);
    }

    boolean maybeInjectFault() {
        if (!random.chance(0.5)) {
            return false;
        }
        if (!isDurable()) {
            excuseLosses();
        }
        service.ifPresent(ReleaseRules::excuseReplays);
        for (long count = random.between(1, 2); count > 0; count--) {
            long beginNanos =
                    clock.nowNanos() + random.between(0, 1_200) * VirtualClock.MILLI / (1L << random.below(6));
            long millis = random.between(1, 2_500);
            faultsEndNanos = Math.max(faultsEndNanos, beginNanos + millis * VirtualClock.MILLI);
            clock.at(beginNanos, () -> injectFault(millis));
        }
        return true;
    }

    private void injectFault(long millis) {
        SimMachine machine = any();
        Mishap mishap = random.pick(List.of(Mishap.values()));
        tell(mishap + " at " + machine.name() + " for " + millis + " ms");
        List<Runnable> repairs = new ArrayList<>();
        switch (mishap) {
            case KILL, POWER_CUT, BLACKOUT -> {
                for (SimMachine each : mishap == Mishap.BLACKOUT && isDurable() ? roster : List.of(machine)) {
                    kill(each, mishap != Mishap.KILL);
                    repairs.add(() -> start(each));
                }
            }
            case PAUSE -> {
                machine.pause(millis);
                pausedUntilNanos.merge(machine, clock.nowNanos() + millis * VirtualClock.MILLI, Math::max);
            }
            case PARTITION ->
                all.stream().filter(other -> other != machine).forEach(other -> repairs.add(site.cut(machine, other)));
            case SLOW_DISK -> {
                machine.slowDisk(random.between(20, 400));
                repairs.add(() -> machine.slowDisk(0));
            }
        }
        clock.after(millis * VirtualClock.MILLI, () -> repairs.forEach(Runnable::run));
    }

    // ---- machines

    private SimMachine newMachine() {
        SimMachine machine = site.machine("n" + all.size());
        all.add(machine);
        roster.add(machine);
        security.ifPresent(tasks -> tasks.provision(machine));
        return machine;
    }

    private SimMachine any() {
        return random.pick(roster);
    }

    void start(SimMachine machine) {
        machine.start(settings(machine));
    }

    CompletableFuture<Void> stop(SimMachine machine) {
        return machine.stop().thenRun(() -> {
            tell(machine.name() + " has stopped");
            rules.forget(machine);
        });
    }

    void stopAll() {
        atOnce(roster, this::stop);
    }

    private void kill(SimMachine machine, boolean losesPower) {
        all.forEach(rules::observe);
        processes.merge(machine, 1L, Long::sum);
        machine.kill(losesPower);
        rules.forget(machine);
    }

    GroupSettings settings(SimMachine machine) {
        GroupSettings settings = GroupSettings.named("orders")
                .protocol(stack.protocol())
                .seeds(roster.stream().map(SimMachine::address).toArray(String[]::new))
                .with("policy", policy == View.Policy.MAJORITY ? "majority" : "last-survivor")
                .with("suspicion.timeout.ms", "250")
                .with("heartbeat.ms", "40")
                .with("join.retry.ms", "40")
                .with("bootstrap.delay.ms", "200")
                .with("damping.ms", String.valueOf(dampingMillis))
                .with("replace.limit.ms", random.chance(0.5) ? "2000" : "8000");
        for (Map.Entry<String, String> setting : stack.settings().entrySet()) {
            settings = settings.with(stack.protocol() + "." + setting.getKey(), setting.getValue());
        }
        return security.isPresent() ? security.get().rules.settings(machine, settings) : settings;
    }

    private boolean isDurable() {
        return isDurable(stack);
    }

    static boolean isDurable(ProtocolStack stack) {
        return stack.settings().containsValue("durable");
    }

    private static Group group(SimMachine machine) {
        return machine.group().orElseThrow();
    }

    /** Makes a request, and waits for its outcome or the end of the process. */
    private <T> Outcome<T> ask(SimMachine machine, Function<Group, CompletableFuture<T>> request) {
        Optional<Group> asked = machine.group();
        CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
        machine.execute(() -> Outcome.of(request.apply(asked.orElseThrow())).thenAccept(outcome::complete));
        await(
                "an answer from " + machine.name(),
                () -> outcome.isDone() || asked.isEmpty() || !machine.group().equals(asked));
        return outcome.getNow(new Outcome.Unknown<>("the process has ended"));
    }

    // ---- the rule "Heals": the group recovers within a time limit

    private void healAndCheck() {
        heal();
        rules.setWriting(false);
        await("all requests are answered", () -> rules.isIdle(roster));
        for (SimMachine member : roster) {
            await(member.name() + " serves", () -> serves(member));
        }
        heal();
        rules.checkKept(roster);
        rules.setWriting(true);
        service.ifPresent(this::checkService);
    }

    private void checkService(ReleaseRules releases) {
        releases.setCalling(false);
        await("all calls of the service are answered", () -> releases.isIdle(roster));
        heal();
        List<List<String>> reads = new ArrayList<>();
        for (SimMachine member : roster) {
            await(member.name() + " reads the service", () -> {
                Outcome<List<String>> read = ask(member, group -> Release.accepted(group.get(Services.class)));
                return read.isDone() && reads.add(read.orThrow());
            });
        }
        releases.check(reads);
        releases.setCalling(true);
    }

    private boolean serves(SimMachine member) {
        return ask(member, group -> group.submit(ByteBuffer.allocate(1))).isDone();
    }

    /** Waits until the faults have ended, all nodes are in one view, and no node reports a status condition. */
    void heal() {
        pass((faultsEndNanos - clock.nowNanos()) / VirtualClock.MILLI + 1);
        await("one healthy group", () -> isTogether() && voters.adjust() && (isHealthy() || awaitsEarlierRelease()));
        if (!isHealthy()) {
            resolveReplay(service.orElseThrow());
            heal();
        }
        rules.healed();
    }

    private boolean isHealthy() {
        return roster.stream()
                .allMatch(machine -> group(machine).state() == Group.State.ACTIVE
                        && !reportsProblem(group(machine))
                        && service.stream().allMatch(releases -> releases.hasStarted(machine, roster)));
    }

    private boolean reportsProblem(Group group) {
        return OperatorRules.reportsProblem(group)
                && service.stream().noneMatch(releases -> releases.onlyWarnsOfRollout(group, roster));
    }

    private boolean awaitsEarlierRelease() {
        return service.isPresent()
                && roster.stream()
                        .filter(machine -> ReleaseRules.hasObject(machine, roster))
                        .allMatch(machine -> ReleaseRules.says(machine, "the replay"));
    }

    private boolean isTogether() {
        Set<Optional<View>> views = roster.stream()
                .map(machine -> machine.group()
                        .filter(group -> group.state() == Group.State.ACTIVE)
                        .map(Group::view))
                .collect(Collectors.toSet());
        return views.size() == 1
                && views.iterator()
                        .next()
                        .filter(view -> view.size() == roster.size()
                                && roster.stream()
                                        .allMatch(each ->
                                                view.contains(group(each).self())))
                        .isPresent();
    }

    void await(String what, BooleanSupplier isSo) {
        long limitNanos = Math.max(clock.nowNanos(), faultsEndNanos) + HEAL_MILLIS * VirtualClock.MILLI;
        while (!isSo.getAsBoolean()) {
            if (clock.nowNanos() > limitNanos) {
                throw new AssertionError("Heals: waited in vain for: " + what);
            }
            pass(STEP_MILLIS);
        }
    }

    void pass(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            clock.runUntil(clock.nowNanos() + Math.min(left, STEP_MILLIS) * VirtualClock.MILLI);
            for (SimMachine machine : roster) {
                boolean isPaused = clock.nowNanos() <= pausedUntilNanos.getOrDefault(machine, 0L);
                rules.step(machine, isPaused);
                security.ifPresent(tasks -> tasks.rules.check(machine));
                service.ifPresent(releases -> releases.step(machine, roster, isPaused));
            }
            dismissRescueFiles();
            if (clock.isExhausted()) {
                throw new AssertionError("too many steps, probably a livelock");
            }
        }
    }

    /** Follows the advice of a node that creates no empty group, if faults may have destroyed the state. */
    private void dismissRescueFiles() {
        if (roster.stream().anyMatch(RescueFiles::awaitsOperator)
                && !RescueFiles.of(roster).isEmpty()) {
            tell("the rescue files are dismissed");
            rules.dismiss(roster);
        }
    }

    // ---- diagnostics for failure messages

    void tell(String what) {
        story.add(clock.nowNanos() / VirtualClock.MILLI + " ms: " + what);
        LOG.info("{}", story.get(story.size() - 1));
    }

    private static List<String> names(List<SimMachine> machines) {
        return machines.stream().map(SimMachine::name).toList();
    }

    static String describe(Collection<SimMachine> machines) {
        return machines.stream()
                .flatMap(machine -> machine.group().stream())
                .map(group -> "\n  " + group.self() + " " + group.state() + " "
                        + group.status().view().map(View::members).orElse(List.of()) + " "
                        + group.status().conditions())
                .collect(Collectors.joining());
    }
}
