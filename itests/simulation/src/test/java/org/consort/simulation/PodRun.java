package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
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
 * Simulates Kubernetes as the operator, with the settings of the manifests in {@code docs/templates/spring-boot}. Under
 * both contracts, the group must serve within 30 s after the pods can reach each other, and {@link OperatorRules}
 * checks the applications. Under the consistent contract, no write may be lost, and {@link LockClients} checks a lock.
 */
final class PodRun {

    private static final Logger LOG = LoggerFactory.getLogger(PodRun.class);
    private static final int TASKS = 3;
    private static final int REPLICAS = 3;
    private static final long STEP_MILLIS = 100;
    private static final long HEAL_MILLIS = 30_000;

    /** The two ways to deploy a group on Kubernetes, one for each manifest. */
    enum Contract {
        /** A StatefulSet: a replacement pod has the name and the volume of the pod that it replaces. */
        CONSISTENT(GroupSettings.named("shop")
                .protocol("quorum")
                .with("quorum.storage", "durable")
                .with("policy", "static")
                .with("static.members", "shop-0,shop-1,shop-2")),
        /** A Deployment: each pod has a new name, and no volume. */
        AVAILABLE(GroupSettings.named("shop").with("policy", "last-survivor"));

        final GroupSettings settings;

        Contract(GroupSettings settings) {
            this.settings = settings.seeds("dns:shop:7800").with("bootstrap.quorum", "2");
        }
    }

    /** The events that happen to the pods. */
    enum Task {
        /** The machines of any number of pods fail. The pods stay listed in DNS. */
        LOSE,
        /** Any number of containers are killed, and restart in their pods. */
        KILL,
        ROLL_OUT,
        SCALE_TO_ZERO,
        /** Scales to one pod, then to five, and back. A durable group changes its voters as the guide describes. */
        SCALE,
        /** A pod is replaced, and so is its volume. */
        LOSE_VOLUME,
        /**
         * Some pods are partitioned, together with a name server that keeps repeating its last answer. A Deployment
         * replaces these pods.
         */
        PARTITION,
        DNS_OUTAGE
    }

    private final SeededRandom random;
    private final SimSite site;
    private final VirtualClock clock;
    private final Contract contract;
    private final OperatorRules rules;
    private final LockClients locks;
    private final List<String> story = new ArrayList<>();

    /** The pods in Kubernetes' desired state. */
    private final List<SimMachine> pods = new ArrayList<>();

    private final List<SimMachine> all = new ArrayList<>();
    private final List<String> listed = new ArrayList<>();

    /** The partitioned pods, each with the addresses that its name server returns. */
    private final Map<String, List<String>> cutOff = new HashMap<>();

    private final List<Runnable> repairs = new ArrayList<>();
    private boolean isDnsDown;
    private Optional<String> holder = Optional.empty();

    private PodRun(long seed, SimSite site, Contract contract) {
        this.random = new SeededRandom(seed ^ 0x90D5);
        this.site = site;
        this.clock = site.clock();
        this.contract = contract;
        this.rules = new OperatorRules(clock, 2_000);
        this.locks = new LockClients(clock);
        site.setNameServer(node -> Optional.of(cutOff.getOrDefault(node, List.copyOf(listed)))
                .filter(addresses -> !addresses.isEmpty() && !isDnsDown));
    }

    /** Runs the given tasks, or random tasks if none are given. An even seed uses the consistent contract. */
    static void run(long seed, Task... tasks) {
        try (SimSite site = new SimSite(
                seed,
                List.of(new RingFactory(), new QuorumFactory()),
                List.of(new DatabaseFactory(), new MemoryFactory(), new ControlFactory(), new EquilibriumFactory()))) {
            PodRun run = new PodRun(seed, site, seed % 2 == 0 ? Contract.CONSISTENT : Contract.AVAILABLE);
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
        tell(contract.name());
        scaleUp(REPLICAS);
        healAndCheck();
        for (int i = 0; i < (given.isEmpty() ? TASKS : given.size()); i++) {
            pass(random.between(0, 5_000));
            Task task = given.isEmpty() ? random.pick(List.of(Task.values())) : given.get(i);
            tell(task.name());
            perform(task);
            healAndCheck();
        }
    }

    private void perform(Task task) {
        switch (task) {
            case LOSE -> lose(some());
            case KILL -> some().forEach(this::restart);
            case ROLL_OUT -> List.copyOf(pods).forEach(this::replace);
            case SCALE_TO_ZERO -> scaleToZero();
            case SCALE -> scale();
            case LOSE_VOLUME -> loseVolume(random.pick(pods));
            case PARTITION -> partition(some());
            case DNS_OUTAGE -> outage();
        }
    }

    // ---- the tasks

    private void lose(List<SimMachine> lost) {
        tell(names(lost) + " are lost");
        lost.forEach(pod -> kill(pod, true));
        pass(random.between(0, 20_000));
        pods.removeAll(lost);
        scaleUp(REPLICAS);
    }

    private void restart(SimMachine pod) {
        tell(pod.name() + " is killed");
        kill(pod, false);
        if (!isConsistent()) {
            pod.moveLogAway();
        }
        startSoon(pod);
    }

    private void replace(SimMachine old) {
        if (!isConsistent()) {
            scaleUp(REPLICAS + 1);
            awaitReady();
        }
        delete(old);
        scaleUp(REPLICAS);
        awaitReady();
    }

    private void scaleToZero() {
        excuseLosses();
        List.copyOf(pods).forEach(this::delete);
        pass(random.between(0, 20_000));
        scaleUp(REPLICAS);
    }

    private void scale() {
        Set<String> others = Set.of("shop-1", "shop-2");
        changeVoters(others, Set.of());
        scaleDown(1);
        healAndCheck();
        scaleUp(5);
        healAndCheck();
        changeVoters(Set.of(), others);
        scaleDown(REPLICAS);
    }

    private void loseVolume(SimMachine pod) {
        delete(pod);
        pod.moveLogAway();
        scaleUp(REPLICAS);
        await("one group", this::isTogether);
        changeVoters(Set.of(pod.name()), Set.of(pod.name()));
    }

    private void partition(List<SimMachine> side) {
        tell(names(side) + " are cut off");
        excuseLosses();
        for (SimMachine pod : side) {
            cutOff.put(pod.name(), List.copyOf(listed));
            pods.stream().filter(other -> !side.contains(other)).forEach(other -> repairs.add(site.cut(pod, other)));
        }
        pass(random.between(0, 10_000));
        side.forEach(pod -> listed.remove(pod.address()));
        if (!isConsistent()) {
            pods.removeAll(side);
            scaleUp(REPLICAS);
        }
        pass(random.between(0, 30_000));
        tell("the network is repaired");
        repairs.forEach(Runnable::run);
        repairs.clear();
        cutOff.clear();
        // Now that the network is repaired, the kubelet of the isolated side learns that its pods were deleted.
        pass(random.between(0, 5_000));
        side.forEach(pod -> kill(pod, true));
        pods.removeAll(side);
        scaleUp(REPLICAS);
    }

    private void outage() {
        isDnsDown = true;
        for (long millis = 0; millis < HEAL_MILLIS; millis += STEP_MILLIS) {
            pass(STEP_MILLIS);
            if (!isTogether()) {
                throw new AssertionError("Heals: an outage of DNS has stopped the group");
            }
        }
        isDnsDown = false;
    }

    // ---- pods

    private boolean isConsistent() {
        return contract == Contract.CONSISTENT;
    }

    private List<SimMachine> some() {
        List<SimMachine> chosen = new ArrayList<>(pods);
        for (long spared = random.between(0, pods.size() - 1); spared > 0; spared--) {
            chosen.remove(random.below(chosen.size()));
        }
        return chosen;
    }

    private void scaleUp(int replicas) {
        while (pods.size() < replicas) {
            SimMachine pod = site.machine(nextName());
            tell(pod.name() + " is created");
            cutOff.keySet().stream().sorted().forEach(other -> repairs.add(site.cut(pod, site.machine(other))));
            if (!all.contains(pod)) {
                all.add(pod);
            }
            pods.add(pod);
            listed.remove(pod.address());
            listed.add(pod.address());
            startSoon(pod);
        }
    }

    private String nextName() {
        if (!isConsistent()) {
            return (char) ('a' + random.below(26)) + String.valueOf(all.size());
        }
        return IntStream.iterate(0, index -> index + 1)
                .mapToObj(index -> "shop-" + index)
                .filter(name -> !names(pods).contains(name))
                .findFirst()
                .orElseThrow();
    }

    private void scaleDown(int replicas) {
        names(pods).stream().sorted().skip(replicas).map(site::machine).forEach(this::delete);
    }

    private void startSoon(SimMachine pod) {
        clock.after(random.between(100, 8_000) * VirtualClock.MILLI, () -> pod.start(contract.settings));
    }

    private void delete(SimMachine pod) {
        tell(pod.name() + " is deleted");
        rules.observe(pod);
        pods.remove(pod);
        pod.stop();
        await(pod.name() + " stops", () -> !pod.runs());
        rules.forget(pod);
        listed.remove(pod.address());
    }

    private void kill(SimMachine pod, boolean losesPower) {
        excuseLosses();
        all.forEach(rules::observe);
        pod.kill(losesPower);
        rules.forget(pod);
    }

    private void changeVoters(Set<String> remove, Set<String> add) {
        if (isConsistent()) {
            SimMachine pod = site.machine("shop-0");
            CompletableFuture<Outcome<?>> outcome = new CompletableFuture<>();
            pod.execute(() -> Outcome.of(pod.group().orElseThrow().admin().changeVoters(remove, add))
                    .thenAccept(outcome::complete));
            await("the voters change", outcome::isDone);
            outcome.join().orThrow();
        }
    }

    // ---- the rules

    private void excuseLosses() {
        if (!isConsistent()) {
            rules.excuseLosses();
        }
    }

    private void healAndCheck() {
        awaitReady();
        await("a holder of the lock", () -> !isConsistent() || holder.isPresent());
        rules.healed();
        rules.setWriting(false);
        await("all requests are answered", () -> rules.isIdle(pods));
        pass(1_000);
        rules.checkKept(pods);
        rules.setWriting(true);
    }

    private void awaitReady() {
        await(
                "one group of ready pods",
                () -> isTogether()
                        && pods.stream()
                                .allMatch(pod ->
                                        pod.group().orElseThrow().status().isReady()));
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
            holder = isConsistent() ? locks.step(all) : Optional.empty();
            pods.forEach(pod -> rules.step(pod, false));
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
