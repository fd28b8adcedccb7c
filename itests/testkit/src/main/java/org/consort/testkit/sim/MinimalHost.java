package org.consort.testkit.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.EngineContext;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel.Offer;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;

/**
 * One incarnation of a process in a {@link ProtocolSim}. It implements only as much of a host as a bare protocol
 * instance needs.
 */
final class MinimalHost implements VotingContext, BypassContext, EngineContext, SimEndpoint {

    private static final int HEADER = Integer.BYTES;
    private static final int OWN_BYTES = 5;
    /** A joiner's initial state: the log up to and including a view that it is in. */
    record Adopted(View view, long state, long epoch, Map<Integer, MemberId> ordinals) {}

    final SimSubmitter submitter;
    final SimReader reader;
    private final ProtocolSim sim;
    private final MemberId id;
    private final SimThread simThread;
    private final Protocol machine;
    private final Frame frame = new Frame();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final SimFailureDetector detector;
    private final ArrayDeque<Runnable> early = new ArrayDeque<>();
    private final List<Adopted> views = new ArrayList<>();
    private final Map<Integer, MemberId> ordinals = new HashMap<>();
    private Optional<View> view = Optional.empty();
    private Optional<Event.How> ended = Optional.empty();
    private final Set<MemberId> leftOut = new HashSet<>();
    private String stalled = "";
    private final List<String> stalls = new ArrayList<>();
    private long nextIndex;
    private long state;
    private long epoch;
    private long clockLeadNanos;
    private long armedAt = Long.MAX_VALUE;
    private long alarms;
    private long crashAtSend = Long.MAX_VALUE;
    private boolean crashBefore;
    private long sends;
    private boolean inside;
    private boolean closed;

    MinimalHost(ProtocolSim sim, MemberId id) {
        this.sim = sim;
        this.id = id;
        this.simThread = new SimThread(sim.clock(), this::burstEnd);
        this.submitter = new SimSubmitter(sim, this);
        this.reader = new SimReader(sim, this);
        this.detector = new SimFailureDetector(sim, this);
        this.machine = sim.machine(id, this);
    }

    @Override
    public MemberId id() {
        return id;
    }

    @Override
    public SimThread simThread() {
        return simThread;
    }

    Optional<View> view() {
        return view;
    }

    Optional<Event.How> ended() {
        return ended;
    }

    long nextIndex() {
        return nextIndex;
    }

    long sends() {
        return sends;
    }

    SimFailureDetector detector() {
        return detector;
    }

    boolean isMember() {
        return view.isPresent() && ended.isEmpty();
    }

    String describe() {
        return (view.isEmpty()
                        ? "joining"
                        : "in " + view.get().number() + view.get().members()) + " next=" + nextIndex
                + " waiting=" + submitter.undelivered() + " reads=" + reader.open()
                + (stalled.isEmpty() ? "" : " stalled: " + stalled)
                + (view.isEmpty() ? "" : " " + machine.statistics());
    }

    List<String> stalls() {
        return List.copyOf(stalls);
    }

    String whyStalled() {
        return stalled;
    }

    /**
     * Returns the first view at this member that contains the joiner, with the state from which the joiner can start.
     */
    Optional<Adopted> viewWith(MemberId joiner) {
        return views.stream().filter(v -> v.view().contains(joiner)).findFirst();
    }

    /** Makes this process a member: adopts the given state and view, and starts the protocol. */
    void begin(Adopted start) {
        view = Optional.of(start.view());
        state = start.state();
        epoch = start.epoch();
        nextIndex = start.view().index() + 1;
        ordinals.putAll(start.ordinals());
        remember(start.view());
        sim.history().add(new Event.Adopted(id, start.view().index(), state));
        sim.history().add(new Event.Began(id, start.view()));
        call("start", () -> machine.start(new EpochStart(epoch, start.view(), nextIndex, List.of()), now()));
        sim.network().forEachUp(id, peer -> call("linkUp", () -> machine.linkUp(peer, now())));
        detector.begin();
        submitter.begin();
        reader.begin();
        while (!early.isEmpty() && ended.isEmpty()) {
            early.remove().run();
        }
        burstEnd();
    }

    /**
     * Runs a call to the protocol instance. Afterwards, passes queued submissions to the instance and sets the timer to
     * its next deadline.
     */
    void call(String what, Runnable call) {
        if (!isMember()) {
            return;
        }
        boolean outer = !inside;
        inside = true;
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            sim.fail(id + ": " + what + " threw " + e, e);
        } finally {
            inside = !outer;
        }
        if (ended.isEmpty()) {
            submitter.pump(machine);
        }
        if (ended.isPresent()) {
            close();
        } else {
            arm();
        }
    }

    Protocol machine() {
        return machine;
    }

    long now() {
        return sim.clock().nowNanos() + clockLeadNanos;
    }

    void jumpClock(long nanos) {
        clockLeadNanos += nanos;
        armedAt = Long.MAX_VALUE;
        call("nothing", () -> {});
    }

    void crashAtSend(long k, boolean before) {
        crashAtSend = sends + k;
        crashBefore = before;
    }

    /**
     * Ends this incarnation. If a call to the protocol instance is in progress, the instance is closed when that call
     * returns.
     */
    void end(Event.How how) {
        if (ended.isPresent()) {
            return;
        }
        ended = Optional.of(how);
        simThread.kill();
        sim.history().add(new Event.Ended(id, how));
        sim.trace(() -> id + " ended: " + how);
        sim.network().remove(this);
        close();
    }

    /** Stops this process at the end of the run, without recording an event. */
    void stop() {
        ended = Optional.of(ended.orElse(Event.How.LEFT));
        simThread.kill();
        close();
    }

    private void close() {
        if (closed || inside) {
            return;
        }
        closed = true;
        try {
            submitter.close();
            machine.close();
        } catch (RuntimeException | Error e) {
            sim.fail(id + ": close threw " + e, e);
        }
    }

    private void burstEnd() {
        call("flush", () -> machine.flush(now()));
    }

    private void arm() {
        long deadline = machine.nextDeadlineNanos();
        if (deadline == armedAt) {
            return;
        }
        armedAt = deadline;
        long alarm = ++alarms;
        if (deadline != Long.MAX_VALUE) {
            sim.clock().at(deadline - clockLeadNanos, () -> wake(alarm));
        }
    }

    /**
     * Wakes the thread, unless the timer was superseded. A superseded timer must not wake the thread: the resulting
     * burst would set another timer, so the number of pending timers would never shrink.
     */
    private void wake(long alarm) {
        if (alarm == alarms) {
            simThread.post(() -> onTimer(alarm));
        }
    }

    private void onTimer(long alarm) {
        if (alarm == alarms) {
            armedAt = Long.MAX_VALUE;
            call("onDeadline", () -> machine.onDeadline(now()));
        }
    }

    private void remember(View installed) {
        installed.members().forEach(m -> ordinals.put(m.ordinal(), m.id()));
        views.add(new Adopted(installed, state, epoch, Map.copyOf(ordinals)));
    }

    // The following methods are called by the simulated network.

    @Override
    public void arrived(MemberId from, FrameInFlight frame) {
        if (view.isEmpty()) {
            early.add(() -> arrived(from, frame));
            return;
        }
        int at = frame.offset() + HEADER;
        int length = frame.length() - HEADER;
        if (frame.slab().bytes().getInt(frame.offset()) == epoch) {
            call("frame from " + from, () -> machine.onFrame(from, frame.slab(), at, length, now()));
        }
        sim.network().done(frame);
    }

    void forged(MemberId from, Slab slab, int length) {
        call("forged frame", () -> {
            try {
                machine.onFrame(from, slab, 0, length, now());
            } catch (MalformedException e) {
                sim.trace(() -> id + " refused a forged frame: " + e.getMessage());
            }
        });
    }

    @Override
    public void linkUp(MemberId peer) {
        call("linkUp", () -> machine.linkUp(peer, now()));
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        call("linkDown", () -> machine.linkDown(peer, now()));
    }

    @Override
    public void writable(MemberId peer) {
        // Nothing to do: the protocol sends its pending frames when it is flushed at the end of this burst.
    }

    @Override
    public Offer send(MemberId to, Frame body) {
        if (ended.isPresent()) {
            return Offer.CLOSED;
        }
        if (++sends == crashAtSend && crashBefore) {
            sim.crash(this);
            return Offer.CLOSED;
        }
        java.nio.ByteBuffer flat = SentFrame.bytes(body).position(OWN_BYTES);
        sim.tapped(id, to, flat.slice());
        Offer offer =
                sim.network().offer(this, to, new Frame().putInt((int) epoch).putCopy(flat.slice()));
        sim.trace(() -> id + " → " + to + " " + (body.length() - OWN_BYTES) + " B " + offer);
        if (sends == crashAtSend) {
            sim.crash(this);
        }
        return offer;
    }

    @Override
    public Frame newFrame() {
        return frame.clear().putByte(0).putInt((int) epoch);
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        if (ended.isPresent()) {
            return;
        }
        SubmissionTag tag = SimSubmitter.read(block, Optional.ofNullable(ordinals.get(block.origin())), sim);
        if (block.level() == org.consort.Delivery.ATOMIC) {
            state = Payloads.mix(state, Payloads.digest(tag));
            nextIndex = firstIndex + block.entries();
        }
        sim.history().add(new Event.Delivered(id, tag, firstIndex, block.entries(), epoch, state));
        sim.trace(() -> id + " delivered " + tag + " at " + firstIndex);
        submitter.delivered(tag);
    }

    @Override
    public boolean isOver() {
        return false;
    }

    @Override
    public void install(View next) {
        if (ended.isPresent()) {
            return;
        }
        view = Optional.of(next);
        leftOut.clear();
        state = Payloads.mix(state, next.number());
        nextIndex = next.index() + 1;
        remember(next);
        sim.history().add(new Event.Installed(id, next, state));
        sim.trace(() -> id + " installed " + next.number() + next.members() + " at " + next.index());
    }

    @Override
    public void excluded(String why) {
        if (ended.isEmpty()) {
            sim.trace(() -> id + " excluded: " + why);
            sim.excluded(this);
        }
    }

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        leftOut.addAll(members);
        return true;
    }

    @Override
    public void includes(MemberId member) {
        leftOut.remove(member);
    }

    @Override
    public void bypassed(List<MemberId> members) {
        sim.trace(() -> id + " bypasses " + members);
    }

    /**
     * Returns true if this dead member took part in no decision that excluded the other member. {@code present} is the
     * other member's current view.
     */
    boolean diedInContact(MemberId other, View present) {
        boolean behind = view.filter(last -> last.timeline() == present.timeline() && last.number() <= present.number())
                .isPresent();
        return view.isEmpty() || behind && !leftOut.contains(other);
    }

    @Override
    public void stalled(String why) {
        stalled = why;
        if (!why.isEmpty()) {
            stalls.add(why);
        }
        sim.trace(() -> id + " stalled: " + why);
    }

    @Override
    public void collected(Tally tally) {
        sim.collected(id, tally);
    }

    @Override
    public void readable(long token, long index) {
        if (ended.isEmpty()) {
            reader.readable(token, index);
        }
    }

    @Override
    public void complain(MemberId peer, String why) {
        sim.trace(() -> id + " complains about " + peer + ": " + why);
        detector.force(peer, 500 * VirtualClock.MILLI);
    }

    @Override
    public void wakeUp() {
        sim.expect(
                sim.isRealTime(),
                () -> "a protocol that calls wakeUp needs a factory whose isDeterministic() is false");
        if (!isWoken.getAndSet(true)) {
            sim.clock().post(() -> simThread.post(() -> isWoken.set(false)));
        }
    }

    @Override
    public Path createTempDirectory() throws IOException {
        return Files.createTempDirectory("consort-protocol");
    }

    /** Asks this member's protocol to admit the joiner to the view. */
    void admit(Member joiner) {
        sim.trace(() -> id + " is asked to admit " + joiner.id());
        call("admit", () -> machine.admit(joiner, now()));
    }

    /** Allocates a slab (byte buffer) for a submitted message. */
    Slab slab(int length) {
        return sim.slabs().make(length);
    }
}
