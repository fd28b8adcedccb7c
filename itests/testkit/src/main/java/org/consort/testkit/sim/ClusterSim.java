package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NodeSettings;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.AcknowledgedSurvives;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;
import org.consort.testkit.check.Property;

/**
 * Simulates complete nodes through one schedule, and checks every property. The host, the protocol and the models are
 * real; the network and the clock are simulated. The same schedule always gives the same run.
 */
public final class ClusterSim {

    private static final long BOOTSTRAP_NANOS = 20_000 * VirtualClock.MILLI;
    private static final long SETTLE_NANOS = 60_000 * VirtualClock.MILLI;
    private static final long GRACE_NANOS = 400 * VirtualClock.MILLI;
    private static final long DISCOVERY_NANOS = 1_000 * VirtualClock.MILLI;
    private static final long STEP_NANOS = 10 * VirtualClock.MILLI;
    private static final int TRACE_LINES = Integer.getInteger("consort.trace", 120);
    static final int MAX_NODES = 9;

    /** The seeds that each node is configured with. */
    public enum SeedLists {
        /** All nodes, in the same order. */
        COMPLETE,
        /** The first node, followed by some of the others. */
        PARTIAL,
        /**
         * Each node has its own order. Some list themselves first, and then all others; the rest have only the first
         * node in common.
         */
        CONTRADICTORY
    }

    /**
     * The configuration of the nodes.
     *
     * @param protocols the protocols of each node; the group is bootstrapped with the first
     * @param settings the group's settings, in addition to those of the schedule
     * @param survival the failures that the protocol must survive, if the views alone don't determine them
     * @param durable true if the group keeps its log on disk
     * @param transports the names of each node's transports; the group starts on the first, {@code sim}
     * @param seeds the seeds of each node
     */
    public record Plan(
            List<ProtocolFactory> protocols,
            Collection<ModelFactory> abstractions,
            Map<String, String> settings,
            Optional<SurvivalPolicy> survival,
            boolean durable,
            List<String> transports,
            SeedLists seeds) {

        /** Copies the collections. */
        public Plan {
            protocols = List.copyOf(protocols);
            abstractions = List.copyOf(abstractions);
            settings = Map.copyOf(settings);
            transports = List.copyOf(transports);
        }

        /** Creates a plan with one transport. */
        public Plan(
                List<ProtocolFactory> protocols,
                Collection<ModelFactory> abstractions,
                Map<String, String> settings,
                Optional<SurvivalPolicy> survival,
                boolean durable) {
            this(protocols, abstractions, settings, survival, durable, List.of(SimTransport.TYPE), SeedLists.COMPLETE);
        }

        /** Returns a copy with an additional transport, to which the group can move. */
        public Plan withExtraTransport(String transport) {
            List<String> more = new ArrayList<>(transports);
            more.add(transport);
            return new Plan(protocols, abstractions, settings, survival, durable, more, seeds);
        }

        /** Returns a copy with other seed lists. */
        public Plan with(SeedLists lists) {
            return new Plan(protocols, abstractions, settings, survival, durable, transports, lists);
        }

        /** Returns a copy with these additional settings. */
        public Plan with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(more);
            return new Plan(protocols, abstractions, all, survival, durable, transports, seeds);
        }

        /** Creates a plan for a group that continues down to its last member, if the deaths of the others are known. */
        public Plan(
                List<ProtocolFactory> protocols, Collection<ModelFactory> abstractions, Map<String, String> settings) {
            this(protocols, abstractions, settings, Optional.empty());
        }

        /** Creates a plan for a group that is not durable. */
        public Plan(
                List<ProtocolFactory> protocols,
                Collection<ModelFactory> abstractions,
                Map<String, String> settings,
                Optional<SurvivalPolicy> survival) {
            this(protocols, abstractions, settings, survival, false);
        }

        /** Creates a plan for a group with one protocol that is not durable. */
        public Plan(ProtocolFactory protocol, Collection<ModelFactory> abstractions, Map<String, String> settings) {
            this(List.of(protocol), abstractions, settings);
        }

        ProtocolFactory protocol() {
            return protocols.get(0);
        }

        GroupSettings group(Schedule schedule, String node) {
            return SimGroupSettings.group(this, schedule, node);
        }
    }

    private final Plan plan;
    private final Schedule schedule;
    private final Application application;
    private final History history;
    private final SimContext context;
    private final Path files;
    private final Map<String, SimNode> nodes = new LinkedHashMap<>();
    private final List<Group> copies = new ArrayList<>();
    private final Set<String> wiped = new HashSet<>();
    private final Map<String, Integer> migrationTargets = new HashMap<>();
    private final Map<String, SimDisk> disks = new LinkedHashMap<>();
    private final Set<MemberId> ended = new HashSet<>();
    private final Map<MemberId, View> views = new LinkedHashMap<>();
    private final ClusterFaultInjector injector;
    private final Quiescence quiescence;
    private final LogConflicts conflicts = new LogConflicts(this);
    private Optional<String> failure = Optional.empty();
    private long bootstrapNodes;
    private boolean lost;

    private ClusterSim(Plan plan, Schedule schedule, Trace trace, Application application) {
        for (ProtocolFactory protocol : plan.protocols()) {
            if (!protocol.isDeterministic()) {
                throw new IllegalArgumentException(
                        "protocol '" + protocol.type()
                                + "' is not deterministic, so it can't run in virtual time; use ProtocolSim or ConsortExtension");
            }
        }
        this.plan = plan;
        this.application = application;
        this.schedule = schedule;
        this.history = new History(new History.Rules(
                false, schedule.divergent(), plan.durable(), plan.survival().isEmpty()));
        this.context =
                new SimContext(new SeededRandom(schedule.seed() ^ 0x70EE), schedule.conditions(), history, trace);
        this.injector = new ClusterFaultInjector(this);
        this.quiescence = new Quiescence(this, new LivenessCheck(schedule, plan.survival()));
        try {
            this.files = Files.createTempDirectory("consort-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a schedule; if it fails, runs it again to trace it. */
    public static SimResult run(Plan plan, Schedule schedule) {
        return SimResult.withTraceOnFailure(TRACE_LINES, trace -> runOnce(plan, schedule, trace));
    }

    /** Runs a schedule once. */
    public static SimResult runOnce(Plan plan, Schedule schedule, Trace trace) {
        return runOnce(plan, schedule, trace, process -> {});
    }

    /** Runs a schedule once, with an application at each node. */
    public static SimResult runOnce(Plan plan, Schedule schedule, Trace trace, Application application) {
        ClusterSim sim = new ClusterSim(plan, schedule, trace, application);
        try {
            return sim.live();
        } catch (RuntimeException | Error e) {
            sim.fail("threw " + e + " at "
                    + List.of(e.getStackTrace()).subList(0, Math.min(14, e.getStackTrace().length)));
            return sim.result();
        } finally {
            RunCleanup.delete(sim.files);
        }
    }

    private SimResult live() {
        for (int i = 0; i < schedule.members(); i++) {
            String name = RandomSchedules.name(i);
            context.clock.after(context.random.between(0, 20) * VirtualClock.MILLI, () -> start(name));
        }
        boolean bootstrapped =
                until(BOOTSTRAP_NANOS, () -> nodes.size() == schedule.members() && quiescence.isQuiescent());
        if (!bootstrapped) {
            fail("the group was not bootstrapped: " + quiescence.describe());
            return result();
        }
        application.bootstrapped(context.clock);
        long begin = context.clock.nowNanos();
        long end = begin + schedule.load().millis() * VirtualClock.MILLI;
        nodes.values().forEach(node -> {
            node.generateLoad(end);
            node.read(end);
        });
        schedule.faults()
                .forEach(timed -> context.clock.at(begin + timed.atMillis() * VirtualClock.MILLI, () -> {
                    context.trace.add(context.clock.nowNanos(), () -> "*** " + timed.fault());
                    injector.inject(timed.fault());
                }));
        long last = schedule.faults().stream()
                .mapToLong(Schedule.Timed::atMillis)
                .max()
                .orElse(0);
        until(begin + Math.max(last, schedule.load().millis()) * VirtualClock.MILLI, () -> false);
        injector.stop();
        application.healed();
        settle();
        until(context.clock.nowNanos() + SETTLE_NANOS, application::isQuiescent);
        return result();
    }

    private void settle() {
        quiescence.begins();
        conflicts.begin();
        long giveUpAt = context.clock.nowNanos() + SETTLE_NANOS;
        do {
            until(giveUpAt, quiescence::isQuiescent);
            until(context.clock.nowNanos() + GRACE_NANOS, () -> false);
        } while (!quiescence.isQuiescent() && context.clock.nowNanos() < giveUpAt && failure.isEmpty());
        for (SimNode node : lost ? List.<SimNode>of() : alive()) {
            Event.Status calmly = quiescence.isBlocked() ? Event.Status.BLOCKED : Event.Status.SETTLED;
            Event.Status rest = quiescence.isQuiescent() ? calmly : Event.Status.UNSETTLED;
            history.add(new Event.FinalState(node.self(), rest, quiescence.describe()));
        }
    }

    private SimResult result() {
        if (failure.isEmpty()) {
            failure = Property.firstViolation(history);
        }
        return new SimResult(
                schedule, failure, history, context.clock.ran(), context.clock.nowNanos(), context.trace.lines());
    }

    private boolean until(long nanos, BooleanSupplier condition) {
        while (context.clock.nowNanos() < nanos && failure.isEmpty() && !condition.getAsBoolean()) {
            context.clock.runUntil(Math.min(nanos, context.clock.nowNanos() + STEP_NANOS));
            nodes.values().forEach(SimNode::checkIncarnation);
            conflicts.resolve();
            if (context.clock.isExhausted()) {
                fail("too many steps, probably a livelock between nodes; " + quiescence.describe());
            }
        }
        return condition.getAsBoolean();
    }

    // Used by the other classes of the simulation.

    /** Whether no member is left that has the group's state, so that nothing more is expected. */
    boolean isLost() {
        return lost;
    }

    Application application() {
        return application;
    }

    Plan plan() {
        return plan;
    }

    Schedule schedule() {
        return schedule;
    }

    SimContext context() {
        return context;
    }

    /** The disk of a node, whichever process uses it. */
    SimDisk disk(String name) {
        return disks.computeIfAbsent(
                name, n -> new SimDisk(new SeededRandom(schedule.seed() * 31 + n.hashCode()), files.resolve(n)));
    }

    java.util.Collection<SimDisk> disks() {
        return disks.values();
    }

    /** Notes that a change to this transport is proposed, or is over. */
    void setMigrationTarget(String transport, boolean under) {
        migrationTargets.merge(transport, under ? 1 : -1, Integer::sum);
    }

    /** Whether a member has proposed to move to this transport, and has no outcome yet. */
    boolean isMigrationTarget(String transport) {
        return migrationTargets.getOrDefault(transport, 0) > 0;
    }

    /** All processes that run, members or not. */
    List<SimNode> running() {
        return nodes.values().stream().filter(n -> n.process().runs()).toList();
    }

    Optional<SimNode> node(String name) {
        return Optional.ofNullable(nodes.get(name)).filter(n -> n.process().runs());
    }

    /** Nodes whose process runs and that are not out of the group permanently. */
    List<SimNode> alive() {
        return nodes.values().stream()
                .filter(n -> n.process().runs() && n.group().state() != Group.State.LEFT)
                .toList();
    }

    /** How many nodes there ever were. */
    int nodes() {
        return nodes.size();
    }

    void start(String name) {
        boolean running =
                node(name).filter(n -> n.group().state() != Group.State.LEFT).isPresent();
        if (!running && failure.isEmpty()) {
            // A process that has left the group may still be writing. A real log is locked until it is done.
            node(name)
                    .filter(old -> plan.durable())
                    .ifPresent(old -> old.process().kill(true));
            SimNode node = nodes.compute(name, (key, old) -> new SimNode(this, key));
            context.trace.add(context.clock.nowNanos(), () -> node.self() + " started");
            application.started(new Application.Process(node, injector));
        }
    }

    /**
     * Starts another process with the name and the data directory of a node, at another address. It finds the directory
     * locked. Empty if one runs already.
     */
    Optional<SimProcess> startSecond(String name) {
        if (context.process(name + "2").filter(SimProcess::runs).isPresent()) {
            return Optional.empty();
        }
        SimProcess process = new SimProcess(context, name + "2");
        SimModules modules = new SimModules(this, process);
        ConsortNode.open(
                        NodeSettings.named(name),
                        modules,
                        new SimEnvironment(
                                process, disk(name).locked(), application().heapBytes(name)))
                .join(plan.group(schedule, name), modules.recorder())
                .listen(new GroupListener() {
                    @Override
                    public void onState(Group.State state, String why) {
                        if (state != Group.State.JOINING) {
                            fail("a second process on the directory of " + name + " is " + state + ": " + why);
                        }
                    }
                });
        return Optional.of(process);
    }

    /** See {@link Fault.StartCopies}. */
    void startCopies(List<String> names) {
        String[] seeds = names.stream()
                .map(name -> SimContext.address(SimTransport.TYPE, name + "2"))
                .toArray(String[]::new);
        for (String name : names) {
            SimProcess process = new SimProcess(context, name + "2");
            SimModules modules = new SimModules(this, process);
            copies.add(ConsortNode.open(
                            NodeSettings.named(name),
                            modules,
                            new SimEnvironment(
                                    process,
                                    disk(name).fromImage(),
                                    application().heapBytes(name)))
                    .join(plan.group(schedule, name).seeds(seeds), modules.recorder()));
        }
    }

    /** Names of nodes whose log directories were moved away: they never bootstrap a group again. */
    Set<String> wiped() {
        return wiped;
    }

    /** Does what docs/operations/durable-groups.md recommends for a log that was refused: the others have it too. */
    void operatorWipes(SimNode node) {
        String name = node.process().name();
        disk(name).wipe();
        wiped.add(name);
        node.process().kill(true);
        context.clock.after(VirtualClock.MILLI, () -> start(name));
    }

    void crash(SimNode node, boolean evident) {
        node.process().kill(evident);
        if (!evident) {
            quiescence.liveness().allowFalseSuspicion();
        }
        end(node.self(), Event.How.CRASHED, List.of());
        end(node.group().self(), Event.How.CRASHED, List.of());
    }

    /** The files of a node that does not run are lost, or replaced by those of another one. */
    void replaceFiles(String name, Optional<SimNode> origin) {
        origin.ifPresentOrElse(node -> disk(name).copy(disk(node.process().name())), disk(name)::wipe);
        quiescence.liveness().lostFiles(name);
        application.lostFiles(name);
    }

    void end(MemberId incarnation, Event.How how, List<Member> lastView) {
        if (ended.add(incarnation)) {
            quiescence.liveness().ended(incarnation, how, lastView);
            recordEvent(new Event.Ended(incarnation, how));
        }
    }

    /** From here on, any member may be believed dead. */
    void allowFalseSuspicion() {
        quiescence.liveness().allowFalseSuspicion();
    }

    /** Whether it was recorded that this member is in this view. */
    boolean hasRecorded(MemberId member, View view) {
        return view.equals(views.get(member));
    }

    /** Whether no view of this member was recorded yet. */
    boolean begins(MemberId member) {
        return !views.containsKey(member);
    }

    void recordEvent(Event event) {
        if (!copies.isEmpty() && copies.stream().anyMatch(copy -> copy.self().equals(event.at()))) {
            return;
        }
        if (event instanceof Event.Began began) {
            views.put(began.at(), began.view());
            conflicts.entered(began.at(), began.view());
        } else if (event instanceof Event.Installed installed) {
            views.put(installed.at(), installed.view());
            conflicts.entered(installed.at(), installed.view());
            recordEjected(installed.view());
        }
        if (!(event instanceof Event.Ended) && ended.contains(event.at())) {
            return;
        }
        if (event instanceof Event.Began began && began.view().number() == 1 && ++bootstrapNodes > 1) {
            bootstrappedAgain(event.at());
        }
        if (lost) {
            return;
        }
        history.add(event);
        context.trace.add(context.clock.nowNanos(), event::toString);
    }

    /**
     * An ejected member calls {@code Protocol.leave} and discards its state, like one that its user has told to leave.
     * So it is not silent.
     */
    private void recordEjected(View next) {
        for (SimNode node : running()) {
            if (!next.contains(node.group().self()) && ConsortNode.isLeavingToRejoin(node.group())) {
                recordEvent(new Event.Leaving(node.group().self()));
            }
        }
    }

    private void bootstrappedAgain(MemberId bootstrapNode) {
        long looked = context.clock.nowNanos() - DISCOVERY_NANOS;
        boolean isPromised = plan.durable() && LivenessCheck.isPromised(history);
        if (isPromised
                || !AcknowledgedSurvives.permitsLoss(history)
                || alive().stream().anyMatch(n -> n.hasReachableState(bootstrapNode, looked))) {
            fail("the group was bootstrapped twice, the second time by " + bootstrapNode);
        }
        lost = true;
    }

    void fail(String what) {
        if (failure.isEmpty()) {
            failure = Optional.of(what);
        }
    }
}
