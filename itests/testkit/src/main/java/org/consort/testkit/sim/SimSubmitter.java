package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;

/** Submits the load of one process, and tracks its delivery. */
final class SimSubmitter {

    private record Waiting(SubmissionTag tag, int filling) {}

    private final ProtocolSim sim;
    private final MinimalHost host;
    private final SeededRandom random;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Set<SubmissionTag> undelivered = new HashSet<>();
    private final Map<Delivery, Long> numbers = new EnumMap<>(Delivery.class);
    private boolean pumping;
    private boolean silent;

    SimSubmitter(ProtocolSim sim, MinimalHost host) {
        this.sim = sim;
        this.host = host;
        this.random = sim.random().split();
    }

    /**
     * Returns the number of log entries that a submission occupies. The number is arbitrary, but the same at every
     * member.
     */
    static int entriesOf(SubmissionTag tag) {
        return 1 + (int) (tag.number() % 3);
    }

    /**
     * Decodes the submission that a delivered block carries. Fails the run if the block differs from the block that was
     * submitted.
     */
    static SubmissionTag read(Block block, Optional<MemberId> origin, ProtocolSim sim) {
        SubmissionTag tag = Payloads.read(block.bytes())
                .orElseThrow(() -> new IllegalStateException("delivered bytes that nobody submitted"));
        sim.expect(origin.filter(tag.origin()::equals).isPresent(), () -> tag + " came from ordinal " + block.origin());
        sim.expect(
                tag.level() == block.level() && entriesOf(tag) == block.entries(),
                () -> tag + " came as " + block.level() + " with " + block.entries() + " entries");
        return tag;
    }

    void begin() {
        Schedule.Load load = sim.schedule().load();
        long gap = random.between(0, 2 * load.gapMicros()) * 1_000;
        if (load.gapMicros() > 0 && sim.isUnderLoadAfter(gap) && !silent) {
            host.simThread().postAfter(gap, () -> {
                enqueue(level(load));
                begin();
            });
        }
    }

    /** Stops generating load. A test can still submit explicitly. */
    void stopSubmitting() {
        silent = true;
    }

    SubmissionTag enqueue(Delivery level) {
        return enqueue(nextTag(level), random.below(sim.schedule().load().bytes() + 1));
    }

    /** Submits a payload of exactly this size. */
    SubmissionTag enqueue(Delivery level, int bytes) {
        SubmissionTag tag = nextTag(level);
        return enqueue(tag, bytes - Payloads.of(tag, 0).remaining());
    }

    private SubmissionTag nextTag(Delivery level) {
        return new SubmissionTag(host.id(), level, numbers.merge(level, 1L, Long::sum));
    }

    private SubmissionTag enqueue(SubmissionTag tag, int filling) {
        waiting.add(new Waiting(tag, filling));
        undelivered.add(tag);
        sim.history().add(new Event.Submitted(host.id(), tag));
        host.call("nothing", () -> {});
        return tag;
    }

    void pump(Protocol machine) {
        if (pumping) {
            return;
        }
        pumping = true;
        while (!waiting.isEmpty() && host.isMember() && machine.canSubmit()) {
            submit(machine, waiting.remove());
        }
        pumping = false;
    }

    void delivered(SubmissionTag tag) {
        undelivered.remove(tag);
    }

    int undelivered() {
        return undelivered.size();
    }

    void close() {
        waiting.clear();
    }

    private void submit(Protocol machine, Waiting next) {
        ByteBuffer payload = Payloads.of(next.tag(), next.filling());
        int offset = random.below(4);
        Slab slab = host.slab(offset + payload.remaining());
        slab.bytes().put(offset, payload, 0, payload.remaining());
        int entries = entriesOf(next.tag());
        Block block = new Block(ordinal(host.id()), next.tag().level(), entries, slab, offset, payload.remaining());
        host.call("submit", () -> machine.submit(block));
        slab.release();
    }

    private int ordinal(MemberId id) {
        return host.view().orElseThrow().members().stream()
                .filter(m -> m.id().equals(id))
                .findFirst()
                .orElseThrow()
                .ordinal();
    }

    private Delivery level(Schedule.Load load) {
        if (random.chance(load.atomicShare())) {
            return Delivery.ATOMIC;
        }
        return random.chance(0.5) ? Delivery.RELIABLE : Delivery.BEST_EFFORT;
    }
}
