package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.testkit.check.History;
import org.consort.testkit.check.Property;

/**
 * Simulates bare protocol instances, without the real host, through one schedule, and checks every property. A minimal
 * host and a simulated network run on the calling thread. The same schedule always gives the same run. A protocol that
 * is not {@linkplain ProtocolFactory#isDeterministic deterministic} gets the same faults and checks, but in real time.
 *
 * <p>{@link #run} performs a complete run. To control the run from a test, create a simulation, call {@link #start},
 * drive it with {@link #until} and {@link #inject}, and then call {@link #result}.
 */
public final class ProtocolSim {

    private static final long SETTLE_NANOS = 30_000 * VirtualClock.MILLI;
    private static final long GRACE_NANOS = 300 * VirtualClock.MILLI;
    private static final long STEP_NANOS = 20 * VirtualClock.MILLI;
    private static final int TRACE_LINES = 80;
    private static final long EVENTS_LIMIT = 1_000_000;

    private final TestedProtocol protocol;
    private final Schedule schedule;
    private final Trace trace;
    private final SeededRandom random;
    private final VirtualClock clock = new VirtualClock(EVENTS_LIMIT);
    private final SlabLedger slabs = new SlabLedger();
    private final SimNetwork network;
    private final History history;
    private final SimProcesses processes;
    private final ProtocolFaultInjector injector;
    private final List<Tally> tallies = new ArrayList<>();
    private Tap tap = (from, to, body) -> {};
    private Optional<String> failure = Optional.empty();

    /** Creates a simulation of this schedule, without starting it. */
    public ProtocolSim(ProtocolFactory factory, Schedule schedule, Trace trace) {
        this(new TestedProtocol(factory), schedule, trace);
    }

    /** Creates a simulation of this schedule, without starting it. */
    public ProtocolSim(TestedProtocol protocol, Schedule schedule, Trace trace) {
        this.protocol = protocol;
        this.schedule = schedule;
        this.trace = trace;
        this.random = new SeededRandom(schedule.seed() ^ 0x5EED);
        this.network = new SimNetwork(clock, random.split(), schedule.conditions(), slabs);
        this.history = new History(
                new History.Rules(true, schedule.divergent(), false, protocol.survival() instanceof ByContact));
        this.processes = new SimProcesses(this);
        this.injector = new ProtocolFaultInjector(this, processes);
    }

    /** Runs a schedule. If the run fails, repeats it with tracing enabled. */
    public static SimResult run(ProtocolFactory factory, Schedule schedule) {
        return run(new TestedProtocol(factory), schedule);
    }

    /** Runs a schedule. If the run fails, the result includes a trace. */
    public static SimResult run(TestedProtocol protocol, Schedule schedule) {
        if (!protocol.protocol().isDeterministic()) {
            return runOnce(protocol, schedule, Trace.last(TRACE_LINES));
        }
        return SimResult.withTraceOnFailure(TRACE_LINES, trace -> runOnce(protocol, schedule, trace));
    }

    /** Runs a schedule once. */
    public static SimResult runOnce(ProtocolFactory factory, Schedule schedule, Trace trace) {
        return runOnce(new TestedProtocol(factory), schedule, trace);
    }

    /** Runs a schedule once. */
    public static SimResult runOnce(TestedProtocol protocol, Schedule schedule, Trace trace) {
        ProtocolSim sim = new ProtocolSim(protocol, schedule, trace);
        sim.start();
        long last = schedule.faults().stream()
                .mapToLong(Schedule.Timed::atMillis)
                .max()
                .orElse(0);
        sim.until(Math.max(last, schedule.load().millis()) * VirtualClock.MILLI, () -> false);
        return sim.result();
    }

    /** Bootstraps the group with all its members, and schedules the faults. */
    public void start() {
        if (isRealTime()) {
            clock.followRealTime();
        }
        processes.bootstrap();
        schedule.faults().forEach(t -> clock.at(t.atMillis() * VirtualClock.MILLI, () -> inject(t.fault())));
    }

    /**
     * Runs until the given time, until the condition is true, or until something fails. The condition is checked every
     * 20 virtual milliseconds.
     */
    public boolean until(long nanos, BooleanSupplier condition) {
        while (clock.nowNanos() < nanos && failure.isEmpty() && !condition.getAsBoolean()) {
            clock.runUntil(Math.min(nanos, clock.nowNanos() + STEP_NANOS));
            if (clock.isExhausted()) {
                fail(
                        "more than " + EVENTS_LIMIT + " steps, probably a livelock between protocol instances",
                        new Error());
            }
        }
        return condition.getAsBoolean();
    }

    /** Injects a fault now. */
    public void inject(Fault fault) {
        trace(() -> "*** " + fault);
        injector.inject(fault);
    }

    /** Ends all faults, waits for the group to settle, and checks every property. */
    public SimResult result() {
        if (failure.isEmpty()) {
            injector.stop();
            settle();
            processes.report();
        }
        processes.endAll();
        checkMemory();
        if (failure.isEmpty()) {
            failure = Property.firstViolation(history);
        }
        return new SimResult(schedule, failure, history, clock.ran(), clock.nowNanos(), trace.lines());
    }

    /** Returns true if the simulation runs in real time, because the protocol has its own threads. */
    public boolean isRealTime() {
        return !protocol.protocol().isDeterministic();
    }

    /** Returns the simulation's virtual clock. */
    public VirtualClock clock() {
        return clock;
    }

    /** Returns the events that have been recorded so far. */
    public History history() {
        return history;
    }

    /** Submits a message at a node, which must be a member. */
    public org.consort.testkit.check.SubmissionTag submit(String name, org.consort.Delivery level) {
        return processes.host(name).orElseThrow().submitter.enqueue(level);
    }

    /** Returns a node's current view, or empty if the node is not in a view. */
    public Optional<View> view(String name) {
        return processes.host(name).flatMap(MinimalHost::view);
    }

    /** Returns the protocol instance of a live node. */
    public Protocol machine(String name) {
        return processes.host(name).orElseThrow().machine();
    }

    /** Schedules a call to a node's protocol instance, which runs in the same way as a call from its host. */
    public void call(String name, java.util.function.Consumer<Protocol> call) {
        MinimalHost host = processes.host(name).orElseThrow();
        host.simThread().post(() -> host.call("test", () -> call.accept(host.machine())));
    }

    /** Returns all reasons for a stall that a node's protocol instance has reported, oldest first. */
    public List<String> stalls(String name) {
        return processes.host(name).map(MinimalHost::stalls).orElse(List.of());
    }

    /**
     * Returns the reason why a node's protocol instance is currently stalled, or an empty string if it is not stalled.
     */
    public String stalled(String name) {
        return processes.host(name).map(MinimalHost::whyStalled).orElse("");
    }

    /** Returns the number of frames that each live node has sent, by node name. */
    public Map<String, Long> sends() {
        Map<String, Long> sends = new LinkedHashMap<>();
        processes.hosts().forEach(host -> sends.put(host.id().name(), host.sends()));
        return sends;
    }

    /** Returns the tallies of votes that the protocol instances have collected so far. */
    public List<Tally> tallies() {
        return tallies;
    }

    /**
     * Passes a forged frame to a node's protocol instance. The instance may reject the frame, but must keep working.
     */
    public void forge(String from, String to, ByteBuffer body) {
        processes
                .host(from)
                .ifPresent(sender -> processes
                        .host(to)
                        .filter(MinimalHost::isMember)
                        .ifPresent(receiver -> {
                            Slab slab = Slab.copyOf(body);
                            int length = body.remaining();
                            receiver.simThread().post(() -> receiver.forged(sender.id(), slab, length));
                        }));
    }

    /** Passes the body of every later frame to the tap, which may keep the buffer. */
    public void tap(Tap viewer) {
        tap = viewer;
    }

    /** Observes frames as they are sent. */
    @FunctionalInterface
    public interface Tap {
        /** Called for each frame that is sent. */
        void sent(MemberId from, MemberId to, ByteBuffer body);
    }

    // The following methods are used by the simulated hosts.

    void tapped(MemberId from, MemberId to, ByteBuffer body) {
        tap.sent(from, to, body);
    }

    SeededRandom random() {
        return random;
    }

    Schedule schedule() {
        return schedule;
    }

    SimNetwork network() {
        return network;
    }

    SlabLedger slabs() {
        return slabs;
    }

    Protocol machine(MemberId id, MinimalHost host) {
        ProtocolFactory factory = protocol.protocol();
        return factory.create(new Settings("protocol " + factory.type(), schedule.settings()), id, host);
    }

    long suspicionMillis() {
        return protocol.suspicionMillis();
    }

    SurvivalPolicy survival() {
        return protocol.survival();
    }

    void trace(Supplier<String> line) {
        trace.add(clock.nowNanos(), line);
    }

    void fail(String what, Throwable cause) {
        if (failure.isEmpty()) {
            failure = Optional.of(what);
            Arrays.stream(cause.getStackTrace()).limit(12).forEach(at -> trace(() -> "    at " + at));
        }
    }

    void expect(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise.get());
        }
    }

    void collected(MemberId at, Tally tally) {
        trace(() -> at + " collected " + tally);
        tallies.add(tally);
    }

    void crash(MinimalHost host) {
        processes.crash(host, true);
    }

    void excluded(MinimalHost host) {
        processes.excluded(host);
    }

    /**
     * Returns true if {@code self} can currently receive frames from {@code peer}: the peer is running and not busy,
     * and the link is not cut.
     */
    boolean canReceiveFrom(MemberId self, MemberId peer) {
        return processes
                        .host(peer.name())
                        .filter(h -> h.id().equals(peer) && !h.simThread().isBusy())
                        .isPresent()
                && !network.isCut(peer, self);
    }

    /**
     * Returns true if a member has provably crashed, and took part in no decision that excluded the other member.
     * {@code present} is the other member's current view.
     */
    boolean diedInContact(MemberId dead, MemberId other, View present) {
        return processes.hasCrashEvidence(dead)
                && processes
                        .dead(dead)
                        .filter(last -> last.diedInContact(other, present))
                        .isPresent();
    }

    /** Returns true if the process {@code self} can obtain proof that the peer has crashed. */
    boolean isProvenDead(MemberId self, MemberId peer) {
        return !network.isCut(peer, self) && !network.isCut(self, peer) && processes.hasCrashEvidence(peer);
    }

    List<MinimalHost> members() {
        return processes.hosts().stream().filter(MinimalHost::isMember).toList();
    }

    List<View> membersThatReach(MemberId self) {
        return members().stream()
                .filter(m -> canReceiveFrom(self, m.id()) && !network.isCut(self, m.id()))
                .map(m -> m.view().orElseThrow())
                .toList();
    }

    /** The first view of a run. */
    static View firstView(Schedule schedule, List<MemberId> ids) {
        List<Member> members = new ArrayList<>();
        ids.forEach(id -> members.add(new Member(members.size(), id, Map.of("sim", id.name()), Map.of())));
        List<String> quorumOf = schedule.policy() == View.Policy.STATIC
                ? ids.stream().map(MemberId::name).toList()
                : List.of();
        return new View(77, 1, 1, schedule.policy(), quorumOf, ids.size(), members);
    }

    /**
     * Returns true if the processes will still be submitting and reading after this delay. The load ends at the latest
     * when the faults end.
     */
    boolean isUnderLoadAfter(long nanos) {
        return !processes.haveFaultsEnded()
                && clock.nowNanos() + nanos < schedule.load().millis() * VirtualClock.MILLI;
    }

    private void settle() {
        long giveUpAt = clock.nowNanos() + SETTLE_NANOS;
        do {
            until(giveUpAt, processes::isQuiescent);
            // Frames that no member is waiting for may still be in flight, so require the group to stay quiescent for a
            // grace period.
            until(clock.nowNanos() + GRACE_NANOS, () -> false);
        } while (!processes.isQuiescent() && clock.nowNanos() < giveUpAt && failure.isEmpty());
    }

    private void checkMemory() {
        network.drain();
        try {
            slabs.inspect();
            if (slabs.held() != 0 && failure.isEmpty()) {
                failure = Optional.of(
                        "leak: " + slabs.held() + " slabs are still held although all protocol instances are closed");
            }
        } catch (IllegalStateException e) {
            fail(String.valueOf(e.getMessage()), e);
        }
    }
}
