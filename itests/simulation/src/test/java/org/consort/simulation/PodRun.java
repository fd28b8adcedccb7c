package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.View;
import org.consort.control.machine.ControlFactory;
import org.consort.database.machine.DatabaseFactory;
import org.consort.equilibrium.machine.EquilibriumFactory;
import org.consort.memory.machine.MemoryFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The simulated operator as a Kubernetes Deployment, with the settings of
 * {@code docs/templates/spring-boot/kubernetes.yaml}. A pod has a new name and address, and no volume. The tasks stay
 * within the assumptions in {@code docs/reference/guarantees.md}. {@link LockClients} and {@link OperatorRules} check
 * the applications, and the group must serve within 30 s after DNS is right.
 */
final class PodRun {

    private static final Logger LOG = LoggerFactory.getLogger(PodRun.class);
    private static final int TASKS = 3;
    private static final long STEP_MILLIS = 100;
    private static final long HEAL_MILLIS = 30_000;
    private static final long UNLISTED_MILLIS = 15_000;

    /** What happens to the Deployment. */
    enum Task {
        /** Machines fail with any number of pods, which stay in DNS for a while. */
        LOSE,
        /** Any number of containers are killed, and restart in their pods. */
        KILL,
        ROLL_OUT,
        SCALE_TO_ZERO,
        /** Pods are removed and replaced, but still run behind a partition. */
        REMOVE,
        /**
         * All pods are cut off, evicted and replaced. Some stay in DNS, because their machines can't confirm their end.
         */
        EVICT,
        /** All pods but one are lost, and that one is out of reach while the new ones start. */
        HIDE_SURVIVOR,
        /** A member is cut off while a rollout replaces all others. */
        ROLL_OUT_BESIDE_PARTITION,
        DNS_OUTAGE
    }

    private final SeededRandom random;
    private final SimSite site;
    private final VirtualClock clock;
    private final OperatorRules rules;
    private final LockClients locks;
    private final GroupSettings settings;
    private final int replicas;
    private final long staleMillis;
    private final List<String> story = new ArrayList<>();

    /** The pods that the Deployment wants. */
    private final List<SimMachine> pods = new ArrayList<>();

    private final List<SimMachine> all = new ArrayList<>();
    private final NavigableMap<Long, List<String>> dns = new TreeMap<>(Map.of(Long.MIN_VALUE, List.of()));
    private final Set<String> withoutDns = new HashSet<>();
    private final Map<SimMachine, Long> pausedUntilNanos = new HashMap<>();

    /** One side of the partition. */
    private final List<SimMachine> beyond = new ArrayList<>();

    private final List<Runnable> repairs = new ArrayList<>();
    private double failingShare;
    private Optional<String> holder = Optional.empty();

    private PodRun(long seed, SimSite site) {
        this.random = new SeededRandom(seed ^ 0x90D5);
        this.site = site;
        this.clock = site.clock();
        this.rules = new OperatorRules(clock, 2_000);
        this.locks = new LockClients(clock);
        this.replicas = random.pick(List.of(2, 3, 3, 3, 4, 5));
        this.staleMillis = random.pick(List.of(0L, UNLISTED_MILLIS / 5));
        this.settings = GroupSettings.named("orders")
                .protocol(seed % 2 == 0 ? "ring" : "quorum")
                .seeds("dns:shop:7800")
                .with("found.quorum", String.valueOf(replicas / 2 + 1))
                .with("unlisted.timeout.ms", String.valueOf(UNLISTED_MILLIS));
        site.setNameServer(this::lookUp);
    }

    /** Runs random tasks, or else the given ones. */
    static void run(long seed, Task... tasks) {
        try (SimSite site = new SimSite(
                seed,
                List.of(new RingFactory(), new QuorumFactory()),
                List.of(new DatabaseFactory(), new MemoryFactory(), new ControlFactory(), new EquilibriumFactory()))) {
            PodRun run = new PodRun(seed, site);
            try {
                run.work(List.of(tasks));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ": " + e.getMessage() + "\n  " + String.join("\n  ", run.story)
                                + OperatorRun.describe(run.all),
                        e);
            }
        }
    }

    private void work(List<Task> given) {
        tell(replicas + " replicas, " + settings.protocol() + ", answers up to " + staleMillis + " ms old");
        replenish();
        healAndCheck();
        for (int i = 0; i < (given.isEmpty() ? TASKS : given.size()); i++) {
            pass(random.between(0, 10_000));
            Task task = given.isEmpty() ? random.pick(List.of(Task.values())) : given.get(i);
            tell(task.name());
            perform(task);
            healAndCheck();
        }
    }

    private void perform(Task task) {
        switch (task) {
            case LOSE -> lose(some(), random.chance(0.5) ? 0 : random.between(0, 40_000));
            case KILL -> some().forEach(this::restart);
            case ROLL_OUT -> List.copyOf(pods).forEach(replicas % 2 == 0 ? this::replace : this::replaceWithoutSurge);
            case SCALE_TO_ZERO -> scaleToZero();
            case REMOVE -> remove(random.chance(0.5) ? some() : allBut(random.pick(pods)));
            case EVICT -> evict();
            case HIDE_SURVIVOR -> hideSurvivor();
            case ROLL_OUT_BESIDE_PARTITION -> rollOutBesidePartition();
            case DNS_OUTAGE -> outage();
        }
        if (random.chance(0.3)) {
            failingShare = random.pick(List.of(0.3, 1.0));
            tell("lookups fail: " + failingShare);
            pass(random.between(0, 25_000));
            failingShare = 0;
        }
    }

    // ---- the tasks

    private void lose(List<SimMachine> lost, long listedMillis) {
        tell(names(lost) + " are lost, and listed for " + listedMillis + " ms");
        lost.forEach(pod -> kill(pod, true));
        pods.removeAll(lost);
        if (random.chance(0.5)) {
            replenish();
        }
        pass(listedMillis);
        lost.forEach(this::unlist);
        replenish();
    }

    private void restart(SimMachine pod) {
        tell(pod.name() + " is killed");
        kill(pod, false);
        pod.moveLogAway();
        startSoon(pod);
    }

    private void replace(SimMachine old) {
        SimMachine next = newPod();
        await(next.name() + " is ready", () -> isActive(next));
        delete(old);
    }

    private void replaceWithoutSurge(SimMachine old) {
        delete(old);
        SimMachine next = newPod();
        await(next.name() + " is ready", () -> isActive(next));
    }

    private void delete(SimMachine pod) {
        rules.observe(pod);
        pods.remove(pod);
        pod.stop();
        await(pod.name() + " stops", () -> !pod.runs());
        rules.forget(pod);
        unlist(pod);
    }

    private void scaleToZero() {
        rules.excuseLosses();
        List.copyOf(pods).forEach(this::delete);
        pass(random.between(0, 20_000));
        replenish();
    }

    private void remove(List<SimMachine> removed) {
        rules.excuseLosses();
        // A complete group that can't reach DNS has no way to find out that all of it was removed.
        boolean hasDns = removed.size() == pods.size() || random.chance(0.5);
        tell(names(removed) + " are removed, " + (hasDns ? "with" : "without") + " DNS");
        withoutDns.addAll(hasDns ? List.of() : names(removed));
        pods.removeAll(removed);
        // The platform may remove them before or after the network fails, or while they are paused.
        List<Runnable> steps = new ArrayList<>(List.of(() -> partition(removed)));
        steps.add(random.below(2), () -> removed.forEach(this::unlist));
        steps.get(0).run();
        pass(pods.isEmpty() || random.chance(0.3) ? 0 : random.between(0, 30_000));
        if (random.chance(0.4)) {
            long millis = random.between(1_000, random.chance(0.5) ? 5_000 : 40_000);
            removed.forEach(pod -> pause(pod, millis));
        }
        steps.get(1).run();
        replenish();
        if (random.chance(0.5)) {
            heal();
        }
        pass(random.between(0, 25_000));
        repair();
        withoutDns.clear();
        pass(random.between(0, 15_000));
        removed.forEach(pod -> kill(pod, true));
    }

    private void evict() {
        rules.excuseLosses();
        List<SimMachine> evicted = List.copyOf(pods);
        List<SimMachine> listed = some();
        partition(evicted);
        pods.clear();
        evicted.stream().filter(pod -> !listed.contains(pod)).forEach(this::unlist);
        if (random.chance(0.3)) {
            long millis = random.between(1_000, 50_000);
            evicted.forEach(pod -> pause(pod, millis));
        }
        replenish();
        pass(random.between(20_000, 45_000));
        if (random.chance(0.5)) {
            lose(List.of(random.pick(pods)), 0);
        }
        pass(random.between(0, 20_000));
        evicted.forEach(pod -> kill(pod, true));
        listed.forEach(this::unlist);
        repair();
    }

    private void hideSurvivor() {
        SimMachine survivor = random.pick(pods);
        long millis = random.between(20_000, 50_000);
        if (random.chance(0.5)) {
            partition(List.of(survivor));
        } else {
            pause(survivor, millis);
        }
        lose(allBut(survivor), 0);
        pass(millis);
        repair();
    }

    private void rollOutBesidePartition() {
        if (replicas > 2) {
            SimMachine apart = random.pick(pods);
            partition(List.of(apart));
            allBut(apart).forEach(this::replace);
            pass(random.between(0, 40_000));
            repair();
        }
    }

    private void outage() {
        // By then, the nodes that were lost earlier are known to have ended.
        pass(HEAL_MILLIS);
        failingShare = 1;
        for (long millis = 0; millis < 2 * UNLISTED_MILLIS; millis += STEP_MILLIS) {
            pass(STEP_MILLIS);
            if (!pods.stream().allMatch(PodRun::isActive)) {
                throw new AssertionError("Heals: an outage of DNS has stopped a complete group");
            }
        }
        failingShare = 0;
    }

    // ---- pods, DNS and the network

    private List<SimMachine> some() {
        List<SimMachine> chosen = new ArrayList<>(pods);
        for (long spared = random.between(0, pods.size() - 1); spared > 0; spared--) {
            chosen.remove(random.below(chosen.size()));
        }
        return chosen;
    }

    private List<SimMachine> allBut(SimMachine spared) {
        return pods.stream().filter(pod -> pod != spared).toList();
    }

    private void replenish() {
        while (pods.size() < replicas) {
            newPod();
        }
    }

    private SimMachine newPod() {
        SimMachine pod = site.machine((char) ('a' + random.below(26)) + String.valueOf(all.size()));
        tell(pod.name() + " is created");
        beyond.forEach(other -> repairs.add(site.cut(pod, other)));
        all.add(pod);
        pods.add(pod);
        List<String> listed = new ArrayList<>(dns.lastEntry().getValue());
        listed.add(pod.address());
        dns.put(clock.nowNanos(), listed);
        startSoon(pod);
        return pod;
    }

    private void startSoon(SimMachine pod) {
        clock.after(random.between(100, 8_000) * VirtualClock.MILLI, () -> pod.start(settings));
    }

    private void unlist(SimMachine pod) {
        tell(pod.name() + " is unlisted");
        List<String> listed = new ArrayList<>(dns.lastEntry().getValue());
        listed.remove(pod.address());
        dns.put(clock.nowNanos(), listed);
    }

    private Optional<List<String>> lookUp(String node) {
        long asOfNanos = clock.nowNanos() - random.between(0, staleMillis) * VirtualClock.MILLI;
        return Optional.of(dns.floorEntry(asOfNanos).getValue())
                .filter(listed -> !listed.isEmpty() && !withoutDns.contains(node) && !random.chance(failingShare));
    }

    private void kill(SimMachine pod, boolean losesPower) {
        rules.excuseLosses();
        all.forEach(rules::observe);
        pod.kill(losesPower);
        rules.forget(pod);
    }

    private void pause(SimMachine pod, long millis) {
        tell(pod.name() + " is paused for " + millis + " ms");
        pod.pause(millis);
        pausedUntilNanos.put(pod, clock.nowNanos() + millis * VirtualClock.MILLI);
    }

    private void partition(List<SimMachine> side) {
        tell(names(side) + " are cut off");
        beyond.addAll(side);
        for (SimMachine pod : side) {
            all.stream().filter(other -> !side.contains(other)).forEach(other -> repairs.add(site.cut(pod, other)));
        }
    }

    private void repair() {
        tell("the network is repaired");
        repairs.forEach(Runnable::run);
        repairs.clear();
        beyond.clear();
    }

    // ---- the rules

    private void healAndCheck() {
        heal();
        rules.setWriting(false);
        await("all requests are answered", () -> rules.isIdle(pods));
        pass(1_000);
        rules.promiseHeld();
        rules.checkKept(pods);
        rules.setWriting(true);
    }

    private void heal() {
        pass(staleMillis);
        tell("DNS is right");
        await(
                "one group, and a holder of the lock",
                () -> isTogether() && holder.filter(names(pods)::contains).isPresent());
        rules.healed();
    }

    private boolean isTogether() {
        if (!pods.stream().allMatch(PodRun::isActive)) {
            return false;
        }
        Set<View> views =
                pods.stream().map(pod -> pod.group().orElseThrow().view()).collect(Collectors.toSet());
        return views.size() == 1 && views.iterator().next().size() == pods.size();
    }

    private static boolean isActive(SimMachine pod) {
        return pod.group().filter(group -> group.state() == Group.State.ACTIVE).isPresent();
    }

    private void await(String what, BooleanSupplier isSo) {
        for (long millis = 0; !isSo.getAsBoolean(); millis += STEP_MILLIS) {
            if (millis >= HEAL_MILLIS) {
                throw new AssertionError("Heals: waited in vain for: " + what);
            }
            pass(STEP_MILLIS);
        }
    }

    private void pass(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            clock.runUntil(clock.nowNanos() + Math.min(left, STEP_MILLIS) * VirtualClock.MILLI);
            holder = locks.step(all);
            pods.forEach(pod -> rules.step(pod, clock.nowNanos() <= pausedUntilNanos.getOrDefault(pod, 0L)));
            if (clock.isExhausted()) {
                throw new AssertionError("too many steps, probably a livelock");
            }
        }
    }

    private void tell(String what) {
        story.add(clock.nowNanos() / VirtualClock.MILLI + " ms: " + what);
        LOG.info("{}", story.get(story.size() - 1));
    }

    private static List<String> names(List<SimMachine> machines) {
        return machines.stream().map(SimMachine::name).toList();
    }
}
