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
import java.util.stream.Stream;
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

    /** Selects which seed addresses each node is configured with. */
    public enum SeedLists {
        /** Every node lists all nodes, in the same order. */
        COMPLETE,
        /** Every node lists the first node, followed by some of the other nodes. */
        PARTIAL,
        /**
         * Each node has its own order. Some nodes list themselves first and then all other nodes. The lists of the
         * remaining nodes have only the first node in common.
         */
        CONTRADICTORY
    }

    /**
     * The configuration of the nodes.
     *
     * @param protocols the protocols of each node; the group is bootstrapped with the first protocol
     * @param settings the group's settings, in addition to the schedule's settings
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

        /** Makes immutable copies of the given collections. */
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

        /** Returns a copy of this plan that configures the nodes' seed addresses in the given way. */
        public Plan with(SeedLists lists) {
            return new Plan(protocols, abstractions, settings, survival, durable, transports, lists);
        }

        /** Returns a copy with these additional settings. */
        public Plan with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(more);
            return new Plan(protocols, abstractions, all, survival, durable, transports, seeds);
        }

        /**
         * Creates a plan for a group that must continue down to its last member, provided that the crashes of the other
         * members are proven.
         */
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

        /** Creates a plan for a group that has one protocol and is not durable. */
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

    /** Runs a schedule. If the run fails, repeats it with tracing enabled. */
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
            Throwable origin = e;
            while (origin.getCause() != null) {
                origin = origin.getCause();
            }
            sim.fail("threw " + e + " at "
                    + Stream.of(origin.getStackTrace()).limit(14).toList());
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

    // The following methods are used by the other classes of the simulator.

    /** Returns true if no remaining member has the group's state. The run then checks nothing further. */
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

    /** Returns the disk of a node. The disk outlives the node's processes. */
    SimDisk disk(String name) {
        return disks.computeIfAbsent(
                name, n -> new SimDisk(new SeededRandom(schedule.seed() * 31 + n.hashCode()), files.resolve(n)));
    }

    java.util.Collection<SimDisk> disks() {
        return disks.values();
    }

    /** Records that a migration to this transport has been proposed ({@code under} is true) or has ended. */
    void setMigrationTarget(String transport, boolean under) {
        migrationTargets.merge(transport, under ? 1 : -1, Integer::sum);
    }

    /** Returns true if a member has proposed a migration to this transport and is still waiting for the outcome. */
    boolean isMigrationTarget(String transport) {
        return migrationTargets.getOrDefault(transport, 0) > 0;
    }

    /** Returns all nodes whose process is running, whether or not they are members. */
    List<SimNode> running() {
        return nodes.values().stream().filter(n -> n.process().runs()).toList();
    }

    Optional<SimNode> node(String name) {
        return Optional.ofNullable(nodes.get(name)).filter(n -> n.process().runs());
    }

    /** Returns the nodes whose process is running and that have not left the group permanently. */
    List<SimNode> alive() {
        return nodes.values().stream()
                .filter(n -> n.process().runs() && n.group().state() != Group.State.LEFT)
                .toList();
    }

    /** Returns the number of distinct nodes that have been started in this run. */
    int nodes() {
        return nodes.size();
    }

    void start(String name) {
        boolean running =
                node(name).filter(n -> n.group().state() != Group.State.LEFT).isPresent();
        if (!running && failure.isEmpty()) {
            // Kill the old process first: after leaving the group, it may still be writing its log. A real log stays
            // locked until the writing ends.
            node(name)
                    .filter(old -> plan.durable())
                    .ifPresent(old -> old.process().kill(true));
            SimNode node = nodes.compute(name, (key, old) -> new SimNode(this, key));
            context.trace.add(context.clock.nowNanos(), () -> node.self() + " started");
            application.started(new Application.Process(node, injector));
        }
    }

    /**
     * Starts a second process with the name and the data directory of a node, but at another address. The process finds
     * the directory locked. Returns empty if such a process is already running.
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

    /** Returns the names of the nodes whose log directories were removed. These nodes never bootstrap a group again. */
    Set<String> wiped() {
        return wiped;
    }

    /**
     * Removes a node's rejected log and restarts the node, as docs/operations/durable-groups.md recommends. The other
     * members still have the log.
     */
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

    /**
     * Deletes the files of a stopped node, or replaces them with a copy of another node's files if {@code origin} is
     * present.
     */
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

    /** Tells the liveness check that, from now on, any live member may be falsely suspected. */
    void allowFalseSuspicion() {
        quiescence.liveness().allowFalseSuspicion();
    }

    /** Returns true if this view is the last view that was recorded for this member. */
    boolean hasRecorded(MemberId member, View view) {
        return view.equals(views.get(member));
    }

    /** Returns true if no view has been recorded for this member yet. */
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
     * Records the ejected members as leaving. An ejected member calls {@code Protocol.leave} and discards its state,
     * just as if its user had asked it to leave, so the checkers must not treat it as a live member that was excluded.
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
