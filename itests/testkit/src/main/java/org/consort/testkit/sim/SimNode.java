package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NodeSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.ConsortNode;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;

/** A real node in a simulated process, with an application that generates the schedule's load. */
final class SimNode {

    private static final long OPERATOR_DELAY_NANOS = 100 * VirtualClock.MILLI;

    private final ClusterSim sim;
    private final SimProcess process;
    private final SeededRandom random;
    private final SimModules modules;
    private final SeededRandom readRandom;
    private final Group group;
    private final Map<MemberId, Map<Delivery, Long>> numbers = new HashMap<>();
    private MemberId known;
    private int open;
    private long reads;
    private boolean silent;
    private boolean leaving;
    private boolean isAskingForVote;

    SimNode(ClusterSim sim, String name) {
        this.sim = sim;
        this.process = new SimProcess(sim.context(), name);
        this.random = sim.context().random.split();
        this.modules = new SimModules(sim, process);
        this.readRandom = new SeededRandom(sim.schedule().seed() ^ name.hashCode());
        ConsortNode node = ConsortNode.open(
                NodeSettings.named(name),
                modules,
                new SimEnvironment(process, sim.disk(name), sim.application().heapBytes(name)));
        GroupSettings settings = sim.application().settings(name, sim.plan().group(sim.schedule(), name));
        ModelFactory[] own = Stream.concat(Stream.of(modules.recorder()), sim.application().models(name).stream())
                .toArray(ModelFactory[]::new);
        this.group = node.join(sim.wiped().contains(name) ? settings.with("bootstrap", "never") : settings, own);
        modules.serve(group);
        this.known = group.self();
    }

    /**
     * Returns true if this node has the group's state and has been listening since the given time, in which case
     * another node must not bootstrap the group again.
     */
    boolean hasReachableState(MemberId bootstrapNode, long sinceNanos) {
        return !group.self().equals(bootstrapNode)
                && process.hasListenedSince(sinceNanos)
                && (isActive() || group.state() == Group.State.BLOCKED);
    }

    SimModules modules() {
        return modules;
    }

    SimProcess process() {
        return process;
    }

    SimDisk disk() {
        return sim.disk(process.name());
    }

    Group group() {
        return group;
    }

    RecordingModel recorder() {
        return group.get(RecordingModel.NodeModel.class).now();
    }

    boolean isActive() {
        return group.state() == Group.State.ACTIVE;
    }

    /** Returns the number of this node's requests that have no outcome yet. */
    int open() {
        return open;
    }

    void stopSubmitting() {
        silent = true;
    }

    boolean isLeaving() {
        return leaving;
    }

    /** Proposes a stack change. Like a submission, the proposal must eventually get an outcome. */
    void changeStack(ProtocolStack stack) {
        if (!isActive()) {
            return;
        }
        open++;
        sim.setMigrationTarget(stack.transport(), true);
        process.simThread(() -> {})
                .post(() -> Outcome.of(group.admin().changeStack(stack)).thenAccept(outcome -> {
                    open--;
                    sim.setMigrationTarget(stack.transport(), false);
                    sim.context().trace.add(sim.context().clock.nowNanos(), () -> known + " " + stack + ": " + outcome);
                }));
    }

    /** Forces the group to continue with the given stack. */
    void force(ProtocolStack stack, org.consort.Force how) {
        open++;
        process.simThread(() -> {})
                .post(() -> Outcome.of(group.admin().changeStack(stack, how)).thenAccept(outcome -> {
                    open--;
                    sim.application().forced(outcome);
                    sim.context()
                            .trace
                            .add(sim.context().clock.nowNanos(), () -> known + " force " + stack + ": " + outcome);
                }));
    }

    /** Returns true if this node's statistics show that its group is using this transport. */
    boolean isOver(String transport) {
        return transport.equals(group.statistics().text("transport"));
    }

    /**
     * Updates a module to another version. Returns an action that installs the new version immediately, unless it is
     * already installed.
     */
    Runnable replace(Fault.Part part, long awayNanos) {
        return modules.replace(part, awayNanos);
    }

    void leave() {
        leaving = true;
        silent = true;
        sim.recordEvent(new Event.Leaving(known));
        process.simThread(() -> {}).post(() -> group.leave());
    }

    /**
     * Detects and records the end of the node's incarnation, when the node has rejoined as a new incarnation or has
     * left the group.
     */
    void checkIncarnation() {
        boolean out = group.state() == Group.State.LEFT;
        if (!known.equals(group.self()) || out) {
            Event.How how = leaving && out ? Event.How.LEFT : Event.How.EXCLUDED;
            sim.end(known, how, lastMembers());
            if (out
                    && (group.stateDetail().contains("is damaged at byte")
                            || group.stateDetail().contains("its header is damaged")
                            || group.stateDetail().contains("must not be copied"))
                    && sim.disk(process.name()).isDamaged()) {
                sim.operatorWipes(this);
            } else if (out
                    && !leaving
                    && !LogConflicts.wasStoppedByForce(this)
                    && !sim.application().mayStop(group.stateDetail())) {
                // Leaving the group permanently without being asked is a failure, whatever the cause. Fail the run, so
                // that the other members' progress does not hide it.
                sim.fail(known + " is out of the group permanently: " + group.stateDetail());
            }
            if (!out
                    && !sim.application().injectsProtocolFailures()
                    && group.statistics().number("protocol.failures") != 0) {
                // The node would recover by rejoining. Fail the run, so that the recovery does not hide the protocol's
                // bug.
                sim.fail("the protocol of " + known + " threw an exception (CONSORT-H104): " + group.stateDetail());
            }
            known = group.self();
        }
        askForVote();
    }

    /**
     * Returns true if this node is a learner of a durable group, although every node is supposed to be a voter in this
     * run.
     */
    boolean lacksVote() {
        List<VoterId> voters = group.status().voters();
        return !voters.isEmpty()
                && isActive()
                && !sim.application().changesVoters()
                && group.view()
                        .member(process.name())
                        .filter(self -> !voters.contains(VoterId.of(self)))
                        .isPresent();
    }

    /**
     * Makes this node a voter if it is a learner, as docs/operations/durable-groups.md recommends for a new node or a
     * node with a new disk.
     */
    private void askForVote() {
        if (isAskingForVote || !process.runs() || !lacksVote()) {
            return;
        }
        isAskingForVote = true;
        Set<String> self = Set.of(process.name());
        process.simThread(() -> {}).postAfter(OPERATOR_DELAY_NANOS, () -> {
            if (!lacksVote()) {
                isAskingForVote = false;
                return;
            }
            boolean replaces = group.status().voters().stream().anyMatch(voter -> self.contains(voter.name()));
            Outcome.of(group.admin().changeVoters(replaces ? self : Set.of(), self))
                    .thenRun(() -> isAskingForVote = false);
        });
    }

    MemberId self() {
        return known;
    }

    /** Returns the members of this node's last view, or an empty list if it was never in a view. */
    private List<Member> lastMembers() {
        return view().map(View::members).orElse(List.of());
    }

    /** The last view that the group reported. */
    Optional<View> view() {
        try {
            return Optional.of(group.view());
        } catch (IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** Submits messages at random intervals until the given time. */
    void generateLoad(long endNanos) {
        Schedule.Load load = sim.schedule().load();
        long gap = random.between(0, 2 * load.gapMicros()) * 1_000;
        if (!silent && process.runs() && sim.context().clock.nowNanos() + gap < endNanos) {
            process.simThread(() -> {}).postAfter(gap, () -> {
                submitOne();
                generateLoad(endNanos);
            });
        }
    }

    /** Performs linearizable reads at random intervals until the given time, if the load includes reads. */
    void read(long endNanos) {
        Schedule.Load load = sim.schedule().load();
        long gap = readRandom.between(0, 2 * load.readGapMicros()) * 1_000;
        if (load.readGapMicros() > 0 && process.runs() && sim.context().clock.nowNanos() + gap < endNanos) {
            process.simThread(() -> {}).postAfter(gap, () -> {
                readNow(group.self(), ++reads);
                read(endNanos);
            });
        }
    }

    private void readNow(MemberId self, long token) {
        if (!isActive() || silent) {
            return;
        }
        open++;
        long asked = sim.context().clock.nowNanos();
        sim.recordEvent(new Event.ReadRequested(self, token));
        if (readRandom.chance(0.5)) {
            Outcome.of(group.readPoint())
                    .thenAccept(outcome -> onReadOutcome(self, token, timed(true, asked, outcome)));
        } else {
            recorder().context().readPoint(outcome -> onReadOutcome(self, token, timed(true, asked, outcome)));
        }
    }

    private void onReadOutcome(MemberId self, long token, Outcome<Receipt> outcome) {
        open--;
        if (process.runs()) {
            sim.recordEvent(
                    outcome instanceof Outcome.Done<Receipt> read
                            ? new Event.Read(self, token, read.receipt().index())
                            : new Event.ReadRejected(self, token));
        }
    }

    private void submitOne() {
        if (!isActive() || silent) {
            return;
        }
        Schedule.Load load = sim.schedule().load();
        Delivery level = random.chance(load.atomicShare())
                ? Delivery.ATOMIC
                : random.chance(0.5) ? Delivery.RELIABLE : Delivery.BEST_EFFORT;
        MemberId origin = group.self();
        long number = numbers.computeIfAbsent(origin, o -> new EnumMap<>(Delivery.class))
                .merge(level, 1L, Long::sum);
        SubmissionTag tag = new SubmissionTag(origin, level, number);
        ByteBuffer payload = Payloads.of(tag, random.below(load.bytes() + 1));
        long asked = sim.context().clock.nowNanos();
        sim.recordEvent(new Event.Submitted(origin, tag));
        open++;
        recorder().context().submit(payload, level).thenAccept(outcome -> settled(tag, timed(false, asked, outcome)));
    }

    private <T> Outcome<T> timed(boolean isRead, long askedNanos, Outcome<T> outcome) {
        long nowNanos = sim.context().clock.nowNanos();
        sim.application().answered(new Application.Answer(process.name(), isRead, outcome, askedNanos, nowNanos));
        return outcome;
    }

    private void settled(SubmissionTag tag, Outcome<?> outcome) {
        open--;
        if (process.runs()) {
            sim.recordEvent(new Event.Settled(tag.origin(), tag, outcome));
        }
    }
}
