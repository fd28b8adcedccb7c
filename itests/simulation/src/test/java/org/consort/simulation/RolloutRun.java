package org.consort.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupSettings;
import org.consort.Registration;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.consort.simulation.RolloutNode.Application;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A simulated operator who rolls out releases of the {@link Journal}. In mid-rollout, nodes restart and crash, and
 * calls end or hang the JVMs that execute them. No fault destroys the group's state, so no loss is excused.
 * {@link JournalClients} and {@link TakeoverRule} check what the callers get. This class checks three more rules:
 *
 * <ul>
 *   <li><em>Discarded</em>: a call that ends or hangs every JVM is not executed again after a restart.
 *   <li><em>Returns</em>: the service answers, without a command, as soon as a replica of the serving release runs.
 *   <li><em>Warned</em>: while a rollout depends on one last replica, all nodes say so.
 * </ul>
 */
final class RolloutRun {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutRun.class);
    private static final long STEP_MILLIS = 50;

    /** The time for the group to notice a crash, admit a node and load its replica. */
    private static final long RETURN_MILLIS = 10_000;

    /** The time after which a call times out, and a replica that hangs gives up. */
    private static final long TIMEOUT_MILLIS = Services.DEFAULT_TIMEOUT.toMillis();

    /** The ways in which the application of a node ends. */
    private enum Stop {
        /** Only the object is withdrawn, as in the update of a bundle. */
        IN_PLACE,
        GRACEFUL,
        KILL
    }

    /** A call that ends or hangs the JVM: of every replica that executes it, or only of the first. */
    private static final class FatalCall {
        final String id;
        final boolean hangs;
        final boolean hitsAll;
        final Set<Application> victims = new HashSet<>();
        long firstNanos = Long.MAX_VALUE;

        FatalCall(String id, boolean hangs, boolean hitsAll) {
            this.id = id;
            this.hangs = hangs;
            this.hitsAll = hitsAll;
        }
    }

    private final SeededRandom random;
    private final SimSite site;
    private final VirtualClock clock;
    private final HangingWorkers workers;
    private final boolean isDurable;

    /** True if a new node replaces the old one at each deployment, as in a Kubernetes Deployment. */
    private final boolean hasFreshNames;

    private final boolean isActive;
    private final boolean hasSupplier;
    private final TakeoverRule takeovers;
    private final JournalClients clients;
    private final List<RolloutNode> roster = new ArrayList<>();
    private final List<SimMachine> all = new ArrayList<>();
    private final Map<String, FatalCall> fatalCalls = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<String> story = new ArrayList<>();
    private final List<SimMachine> voters = new ArrayList<>();
    private final VoterAdjuster voterAdjuster;
    private boolean isCalling;

    /** The release that the operator wants all nodes to have. */
    private int target;

    private RolloutRun(long seed, SimSite site, HangingWorkers workers) {
        this.random = new SeededRandom(seed ^ 0x2011);
        this.site = site;
        this.clock = site.clock();
        this.workers = workers;
        this.isDurable = seed % 2 == 0;
        this.hasFreshNames = Math.floorMod(seed, 3) == 0;
        this.hasSupplier = Math.floorMod(seed, 5) < 2;
        this.isActive = random.chance(0.7);
        this.takeovers = new TakeoverRule(roster, Journal.WITHOUT_NOTES);
        this.clients = new JournalClients(random.split(), clock, takeovers::accepts, this::count);
        this.voterAdjuster = new VoterAdjuster(clock, voters);
    }

    /**
     * Runs one schedule, and returns how often each notable situation has occurred. Even seeds use a durable group, odd
     * seeds the ring, and multiples of three use fresh node names.
     */
    static Map<String, Integer> run(long seed, ModelFactory services) {
        HangingWorkers workers = new HangingWorkers();
        try (SimSite site = new SimSite(
                        seed, List.of(new RingFactory(), new QuorumFactory()), List.of(workers.wrap(services)));
                workers) {
            RolloutRun run = new RolloutRun(seed, site, workers);
            try {
                run.work();
                run.counts.put("simulated events", (int) site.clock().ran());
                run.counts.put("simulated seconds", (int) (site.clock().nowNanos() / VirtualClock.MILLI / 1_000));
                return run.counts;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ": " + e.getMessage() + "\n  " + String.join("\n  ", run.story)
                                + OperatorRun.describe(run.all),
                        e);
            }
        }
    }

    private void work() {
        int release = takeovers.serving();
        target = release;
        long size = random.pick(List.of(2, 3, 3, 3, 4, 5));
        for (int i = 0; i < size; i++) {
            newNode(i > 0 || random.chance(0.7), release);
        }
        tell(roster + (isDurable ? ", durable, " : ", ring, ") + algorithm());
        roster.forEach(this::start);
        await("the first replicas are ready", RETURN_MILLIS, this::isHealthy);
        isCalling = true;
        settle();
        for (int left = random.chance(0.15) ? 2 : 1; left > 0; left--) {
            release = rollOut(release, release + 1);
        }
        isCalling = false;
        await(
                "all calls are answered",
                TIMEOUT_MILLIS + RETURN_MILLIS,
                () -> roster.stream().allMatch(node -> node.application.orElseThrow().openCalls == 0));
        await(
                "no node reports a problem of the service",
                RETURN_MILLIS,
                () -> roster.stream().noneMatch(node -> node.says(Kind.MODEL_DEGRADED, "")));
        roster.forEach(this::checkJournal);
    }

    // ---- rollouts

    /** Updates one node after the other, and perhaps rolls back. Returns the release that all nodes have in the end. */
    private int rollOut(int from, int to) {
        int rollbackAfter = random.chance(0.3) ? 1 + random.below(roster.size()) : Integer.MAX_VALUE;
        for (int done = 0; ; done++) {
            target = done < rollbackAfter ? to : from;
            List<RolloutNode> outdated = nodes(node -> node.release != target);
            if (outdated.isEmpty()) {
                return target;
            } else if (done == rollbackAfter) {
                count("rollbacks");
            }
            deploy(random.pick(outdated), target);
            if (random.chance(0.5)) {
                disturb();
            }
        }
    }

    private void deploy(RolloutNode node, int release) {
        int before = node.release;
        Stop how = random.pick(List.of(hasFreshNames ? Stop.GRACEFUL : Stop.IN_PLACE, Stop.GRACEFUL, Stop.KILL));
        tell(node + " gets release " + release + ", " + how);
        long crashNanos = maybeCrashBeside(node);
        RolloutNode updated = replace(node, release, how);
        pass((crashNanos - clock.nowNanos()) / VirtualClock.MILLI + 1);
        if ((how == Stop.KILL || crashNanos > 0)
                && nodes(each -> each.replicates(before)).isEmpty()) {
            await("the new release serves, or asks for the old one", RETURN_MILLIS, () -> isHealthy() || isBlocked());
            if (isBlocked()) {
                tell("the last replica of release " + before + " has crashed, so the operator starts it again");
                count("crashed releases that had to run again");
                if (hasFreshNames) {
                    // Add a node. The waiting release may take over at once, so its replica must not be removed.
                    startSuccessor(anyReplica(), before);
                } else {
                    replace(updated.hasReplica ? updated : anyReplica(), before, Stop.GRACEFUL);
                }
            }
        }
        settle();
    }

    /** Perhaps lets another node crash soon. Returns the time of the crash, or 0. */
    private long maybeCrashBeside(RolloutNode spared) {
        if (!random.chance(0.2) || !isDurable && roster.size() < 3) {
            return 0;
        }
        RolloutNode victim = random.pick(nodes(node -> node != spared));
        long nanos = clock.nowNanos() + random.between(1, 1_500) * VirtualClock.MILLI / (1L << random.below(5));
        clock.at(nanos, () -> crash(victim));
        return nanos;
    }

    /** Ends a node's application and starts a release, on the same node or on its successor. Returns that node. */
    private RolloutNode replace(RolloutNode node, int release, Stop how) {
        if (!hasFreshNames) {
            stop(node, how);
            pass(how == Stop.IN_PLACE ? 0 : random.between(1, 1_000));
            if (release != node.release) {
                node.release = release;
                takeovers.deployed(node, false);
            }
            start(node);
            return node;
        }
        // A durable group needs the successor's vote before it can do without the old node's.
        boolean surges = isDurable || random.chance(0.5);
        if (!surges) {
            stop(node, how);
            roster.remove(node);
        }
        RolloutNode successor = startSuccessor(node, release);
        if (surges) {
            await(successor + " has started", RETURN_MILLIS, () -> isHealthy() || isBlocked());
            confirmRollback();
            stop(node, how);
            roster.remove(node);
        }
        return successor;
    }

    /**
     * Promotes a target that has served before, if its nodes have new names and ask for the command: because one is not
     * ready without it, or because the operator has stopped the last serving replica before starting the next.
     */
    private void confirmRollback() {
        if (!hasFreshNames || target == takeovers.serving() || !takeovers.hasServed(target)) {
            return;
        }
        boolean isLast = nodes(this::serves).isEmpty();
        Predicate<RolloutNode> asks = node -> node.asksForConfirmation() || isLast && node.asksForAnotherRelease();
        for (RolloutNode node : nodes(asks.and(each -> each.replicates(target)))) {
            tell(node + " is promoted");
            count("confirmed rollbacks");
            takeovers.promoted(target);
            Services services = node.application.orElseThrow().services();
            node.machine.execute(() -> services.promote(Journal.SERVICE));
            await("the rollback", RETURN_MILLIS, () -> !asks.test(node));
        }
    }

    // ---- faults

    private void disturb() {
        List<RolloutNode> idle = nodes(node -> node.hasReplica && !serves(node));
        switch (random.below(14)) {
            case 0, 1, 2, 3 -> restart(idle.isEmpty() ? anyReplica() : random.pick(idle));
            case 4, 5 -> restart(random.pick(roster));
            case 6, 7, 8, 9 -> crashServingRelease();
            case 10, 11, 12 -> endJvms();
            default -> hangJvms();
        }
        settle();
    }

    private void restart(RolloutNode node) {
        Stop how = random.pick(List.of(hasFreshNames ? Stop.KILL : Stop.IN_PLACE, Stop.GRACEFUL, Stop.KILL));
        tell(node + " restarts, " + how);
        count(node.hasReplica && !serves(node) ? "restarts of a standby replica" : "other restarts");
        if (how == Stop.KILL) {
            crash(node);
        } else {
            replace(node, node.release, how);
        }
    }

    /** Takes down all replicas of the serving release, the last one by a crash, and starts as few as possible again. */
    private void crashServingRelease() {
        List<RolloutNode> down = nodes(this::serves);
        if (!isDurable && down.size() == roster.size()) {
            return;
        }
        count("crashes of the last serving replica");
        RolloutNode last = down.remove(random.below(down.size()));
        boolean keepsMajority = !isDurable || 2 * down.size() < roster.size();
        down.forEach(node -> stop(node, keepsMajority && random.chance(0.5) ? Stop.GRACEFUL : Stop.KILL));
        if (keepsMajority && takeovers.hasDeployedStandby()) {
            awaitWarning();
        }
        pass(random.between(0, 300));
        stop(last, Stop.KILL);
        pass(random.between(1, 3_000));
        // Another release's restart must not let it take over while the serving release is away.
        List<RolloutNode> others = nodes(node -> node.application.isPresent());
        if (random.chance(0.4) && others.size() > (isDurable ? 0 : 1)) {
            RolloutNode other = random.pick(others);
            stop(other, Stop.KILL);
            start(other);
            pass(random.between(1, 2_000));
        }
        down.add(last);
        do {
            start(down.remove(random.below(down.size())));
        } while (isDurable && 2 * down.size() >= roster.size());
        awaitService(RETURN_MILLIS);
        down.forEach(this::start);
    }

    private void awaitWarning() {
        count("warnings about the last replica");
        if (!passUntil(
                RETURN_MILLIS,
                () -> nodes(node -> node.application.isPresent()).stream()
                        .allMatch(node -> node.says(Kind.MODEL_DEGRADED, "no failure can be tolerated")))) {
            throw new AssertionError("Warned: a node does not say that the rollout depends on one replica");
        }
    }

    private void endJvms() {
        // The ring keeps its state only in memory, so one node must survive. Hot standby loses two primaries at most.
        boolean hasSurvivor = !nodes(node -> !serves(node)).isEmpty() || !isActive && roster.size() > 2;
        send(false, (isDurable || hasSurvivor) && random.chance(0.8));
        pass(random.between(500, 2_000));
    }

    /** Restarts one node that hangs, which must be enough for the service. Then restarts the others. */
    private void hangJvms() {
        workers.allowHangs(true);
        send(true, random.chance(0.7));
        long hungNanos = clock.nowNanos();
        pass(random.chance(0.2) ? random.between(25_000, 35_000) : random.between(100, 3_000));
        restartHungNode();
        if (!isActive
                && passUntil(RETURN_MILLIS, () -> !nodes(RolloutNode::hangs).isEmpty())) {
            // The next primary has executed the call too.
            restartHungNode();
        }
        awaitService(Math.max(0, TIMEOUT_MILLIS - (clock.nowNanos() - hungNanos) / VirtualClock.MILLI) + RETURN_MILLIS);
        workers.allowHangs(false);
        while (!nodes(RolloutNode::hangs).isEmpty()) {
            restartHungNode();
        }
    }

    private void restartHungNode() {
        RolloutNode node = random.pick(nodes(RolloutNode::hangs));
        stop(node, random.chance(0.2) ? Stop.GRACEFUL : Stop.KILL);
        start(node);
        await("one group", RETURN_MILLIS, this::isTogether);
    }

    /** Makes a fatal call, and waits until it has hit a replica. */
    private void send(boolean hangs, boolean hitsAll) {
        FatalCall call = new FatalCall("fatal" + fatalCalls.size(), hangs, hitsAll);
        fatalCalls.put(call.id, call);
        RolloutNode node = random.pick(roster);
        Application caller = node.application.orElseThrow();
        String what = (hangs ? "hang " : "end ") + (hitsAll ? "every JVM" : "one JVM");
        tell(node + " sends " + call.id + " to " + what);
        count("calls that " + what);
        node.call(() -> clients.append(caller, call.id));
        await(call.id + " is executed", RETURN_MILLIS, () -> !call.victims.isEmpty());
    }

    /** Called on a worker thread, before an object executes a call. */
    private void executes(RolloutNode node, Application application, String id) {
        clients.executes(id, application);
        FatalCall call = fatalCalls.get(id);
        if (call == null || !call.hitsAll && !call.victims.isEmpty()) {
            return;
        } else if (!call.victims.add(application)
                || application.startedNanos > call.firstNanos
                || !isActive && call.victims.size() > 2) {
            clients.violated("Discarded: " + node + " has executed " + id + " again");
            return;
        }
        call.firstNanos = Math.min(call.firstNanos, clock.nowNanos());
        if (call.hangs) {
            tell(node + " hangs");
            application.hangs = true;
            takeovers.interrupted(node, false);
            workers.hang();
        }
        crash(node);
        throw new HangingWorkers.ProcessEnded();
    }

    // ---- nodes

    private RolloutNode newNode(boolean hasReplica, int release) {
        // The order of the names must not be the order of the starts.
        SimMachine machine = site.machine((char) ('a' + random.below(26)) + String.valueOf(all.size()));
        RolloutNode node = new RolloutNode(machine, hasReplica, release);
        all.add(machine);
        roster.add(node);
        return node;
    }

    private RolloutNode startSuccessor(RolloutNode old, int release) {
        RolloutNode successor = newNode(old.hasReplica, release);
        takeovers.deployed(successor, true);
        start(successor);
        return successor;
    }

    /** Starts the node's application, and its process unless that is running. */
    private void start(RolloutNode node) {
        tell(node + " starts");
        node.machine.start(settings());
        Application application = new Application(node.machine.group().orElseThrow(), node.release, clock.nowNanos());
        node.application = Optional.of(application);
        if (node.hasReplica) {
            Consumer<String> executes = id -> executes(node, application, id);
            node.machine.execute(() -> application.object = Optional.of(
                    Journal.replicate(application.services(), application.release, hasSupplier, executes)
                            .using(algorithm())));
        }
    }

    private void stop(RolloutNode node, Stop how) {
        tell(node + " stops, " + how);
        Optional<Registration> object = node.application.flatMap(application -> application.object);
        node.application.ifPresent(application -> application.wasStoppedOnPurpose = how != Stop.KILL);
        node.application = Optional.empty();
        takeovers.interrupted(node, how != Stop.KILL);
        switch (how) {
            case IN_PLACE -> node.machine.execute(() -> object.ifPresent(Registration::close));
            case KILL -> node.machine.kill(random.chance(0.3));
            case GRACEFUL -> {
                node.machine.stop();
                await(node + " has stopped", TIMEOUT_MILLIS, () -> !node.machine.runs());
            }
        }
    }

    /** Kills a node. Its supervisor soon starts it again, or replaces it if it has no disk and no stable name. */
    private void crash(RolloutNode node) {
        stop(node, Stop.KILL);
        clock.after(random.between(1, 1_500) * VirtualClock.MILLI, () -> {
            if (hasFreshNames && !isDurable && random.chance(0.5)) {
                roster.remove(node);
                startSuccessor(node, node.release);
            } else {
                start(node);
            }
        });
    }

    private GroupSettings settings() {
        GroupSettings settings = GroupSettings.named("journal")
                .seeds(roster.stream().map(node -> node.machine.address()).toArray(String[]::new))
                .with("suspicion.timeout.ms", "1000")
                .with("heartbeat.ms", "300")
                .with("join.retry.ms", "100")
                .with("bootstrap.delay.ms", "400")
                .with("damping.ms", "50");
        return isDurable
                ? settings.protocol("quorum")
                        .with("quorum.storage", "durable")
                        .with("quorum.election.timeout.ms", "700")
                : settings.protocol("ring").with("policy", "last-survivor");
    }

    private String algorithm() {
        return isActive ? ServiceSpec.ACTIVE : ServiceSpec.HOT_STANDBY;
    }

    private List<RolloutNode> nodes(Predicate<RolloutNode> which) {
        return new ArrayList<>(roster.stream().filter(which).toList());
    }

    private RolloutNode anyReplica() {
        return random.pick(nodes(node -> node.hasReplica));
    }

    private boolean serves(RolloutNode node) {
        return node.replicates(takeovers.serving());
    }

    // ---- waiting and checking

    /** Waits until the group is healthy and the service answers, checks the journal, and ends the step. */
    private void settle() {
        await("all nodes are ready", RETURN_MILLIS, this::isHealthy);
        confirmRollback();
        awaitService(RETURN_MILLIS);
        await("all nodes are ready", RETURN_MILLIS, this::isHealthy);
        checkJournal(random.pick(roster));
        takeovers.endStep();
    }

    private void checkJournal(RolloutNode node) {
        CompletableFuture<Boolean> isChecked = clients.check(node, takeovers.permits(Journal.WITHOUT_NOTES));
        await(node + " reads the journal", RETURN_MILLIS, () -> isChecked.getNow(false));
    }

    private void awaitService(long limitMillis) {
        long nowNanos = clock.nowNanos();
        await("the service answers", limitMillis, () -> clients.isServedSince(nowNanos));
    }

    private boolean isHealthy() {
        return isTogether() && roster.stream().allMatch(RolloutNode::isReady);
    }

    /** Returns true if the service waits for a release that no node has. */
    private boolean isBlocked() {
        return isTogether() && nodes(node -> node.hasReplica).stream().allMatch(RolloutNode::asksForAnotherRelease);
    }

    /** Returns true if the nodes are one group, and its voters. Asks for these voters otherwise. */
    private boolean isTogether() {
        List<Group> groups = roster.stream()
                .flatMap(node -> node.application.stream())
                .map(application -> application.group)
                .filter(group -> group.state() == Group.State.ACTIVE)
                .toList();
        if (groups.size() < roster.size()
                || groups.get(0).view().size() != roster.size()
                || !groups.stream()
                        .allMatch(group -> group.view().equals(groups.get(0).view()))) {
            return false;
        }
        voters.clear();
        roster.forEach(node -> voters.add(node.machine));
        // A node that has not learned of a new voter yet would take its own stop for the end of the majority.
        return voterAdjuster.adjust()
                && groups.stream()
                                .map(group -> group.status().voters())
                                .distinct()
                                .count()
                        == 1;
    }

    private void await(String what, long limitMillis, BooleanSupplier isSo) {
        if (!passUntil(limitMillis, isSo)) {
            throw new AssertionError("Returns: waited in vain for: " + what);
        }
    }

    private boolean passUntil(long limitMillis, BooleanSupplier isSo) {
        for (long millis = 0; !isSo.getAsBoolean(); millis += STEP_MILLIS) {
            if (millis >= limitMillis) {
                return false;
            }
            pass(STEP_MILLIS);
        }
        return true;
    }

    private void pass(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            if (isCalling) {
                roster.forEach(node -> node.application.ifPresent(caller -> clients.step(node, caller)));
            }
            clock.runUntil(clock.nowNanos() + Math.min(left, STEP_MILLIS) * VirtualClock.MILLI);
            clients.throwIfViolated();
            if (clock.isExhausted()) {
                throw new AssertionError("too many steps, probably a livelock");
            }
        }
    }

    private void count(String situation) {
        counts.merge(situation, 1, Integer::sum);
    }

    private void tell(String what) {
        story.add(clock.nowNanos() / VirtualClock.MILLI + " ms: " + what);
        LOG.info("{}", story.get(story.size() - 1));
    }
}
