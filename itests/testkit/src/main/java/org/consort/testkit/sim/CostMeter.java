package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;

/** Runs the simulation that measures the {@link ProtocolCosts}. */
final class CostMeter {

    /** The time allowed for the members to connect and to elect a leader. */
    private static final long STARTUP_NANOS = 1_000 * VirtualClock.MILLI;

    private static final long DELIVERY_LIMIT_NANOS = 10_000 * VirtualClock.MILLI;

    /** Limits the wait for the last frames of a message, because some protocols never stop sending frames. */
    private static final int TRAILING_HOPS_PER_MEMBER = 4;

    private final String description;
    private final ProtocolSim sim;
    private final List<String> names;
    private final Map<MemberId, Long> bytesBySender = new HashMap<>();
    private long frames;

    CostMeter(ProtocolFactory protocol, int members, long seed) {
        NetworkConditions even = new NetworkConditions(ProtocolCosts.HOP_NANOS, ProtocolCosts.HOP_NANOS, 0, 0, 1 << 20);
        Schedule.Load none = new Schedule.Load(0, 0, 0, 1);
        this.description = "protocol " + protocol.type() + " with " + members + " members and seed " + seed;
        this.sim = new ProtocolSim(
                protocol,
                new Schedule(seed, members, View.Policy.MAJORITY, Map.of(), even, none, List.of()),
                Trace.none());
        this.names = IntStream.range(0, members).mapToObj(RandomSchedules::name).toList();
    }

    ProtocolCosts measure() {
        sim.start();
        sim.until(STARTUP_NANOS, () -> false);
        names.forEach(this::broadcast);
        sim.tap((from, to, body) -> {
            frames++;
            bytesBySender.merge(from, (long) body.remaining(), Long::sum);
        });
        List<String> senders = everyPairOfSenders();
        long hops = senders.stream().mapToLong(this::broadcast).sum();
        sim.tap((from, to, body) -> {});
        long pauseHops = crashLeader();
        Optional<String> violation = sim.result().violation();
        if (violation.isPresent()) {
            throw failure(violation.get());
        }
        double messages = senders.size();
        double bytes =
                bytesBySender.values().stream().mapToLong(Long::longValue).sum();
        return new ProtocolCosts(
                frames / messages,
                bytes / messages,
                Collections.max(bytesBySender.values()) / bytes,
                hops / messages,
                pauseHops * ProtocolCosts.HOP_NANOS);
    }

    /**
     * Returns a de Bruijn sequence of senders, in which each member directly follows each member once. The cost of a
     * message may depend on the previous sender, for example if that member still holds a token.
     */
    private List<String> everyPairOfSenders() {
        List<String> senders = new ArrayList<>();
        for (int first = 0; first < names.size(); first++) {
            senders.add(names.get(first));
            for (int second = first + 1; second < names.size(); second++) {
                senders.add(names.get(first));
                senders.add(names.get(second));
            }
        }
        return senders;
    }

    /** Sends one message, and waits until its last frame has arrived. Returns its latency in hops. */
    private long broadcast(String sender) {
        long hops = deliver(List.of(sender));
        for (int i = 0; i < TRAILING_HOPS_PER_MEMBER * names.size(); i++) {
            long sends = sends();
            hop();
            if (sends() == sends) {
                break;
            }
        }
        return hops;
    }

    private long sends() {
        return sim.members().stream().mapToLong(MinimalHost::sends).sum();
    }

    private long crashLeader() {
        View view = host(names.get(0)).view().orElseThrow();
        MemberId leader =
                sim.machine(names.get(0)).leader(view).orElse(view.oldest().id());
        sim.inject(new Fault.Crash(leader.name(), true, -1));
        for (MinimalHost survivor : sim.members()) {
            survivor.simThread()
                    .postAfter(
                            ProtocolCosts.HOP_NANOS, () -> survivor.detector().evidence(leader));
        }
        return deliver(
                names.stream().filter(name -> !name.equals(leader.name())).toList());
    }

    /**
     * Submits a message at each sender. Returns the number of hops until all members have delivered all these messages.
     */
    private long deliver(List<String> senders) {
        List<Event> events = sim.history().events();
        int seen = events.size();
        long missing = (long) senders.size() * sim.members().size();
        for (String sender : senders) {
            MinimalHost host = host(sender);
            host.simThread().post(() -> host.submitter.enqueue(Delivery.ATOMIC, ProtocolCosts.MESSAGE_BYTES));
        }
        for (long hops = 1; hops * ProtocolCosts.HOP_NANOS <= DELIVERY_LIMIT_NANOS; hops++) {
            hop();
            for (; seen < events.size(); seen++) {
                missing -= events.get(seen) instanceof Event.Delivered ? 1 : 0;
            }
            if (missing <= 0) {
                return hops;
            }
        }
        throw failure(sim.result().violation().orElse("a message of " + senders + " was not delivered within 10 s"));
    }

    private void hop() {
        sim.until(sim.clock().nowNanos() + ProtocolCosts.HOP_NANOS, () -> false);
    }

    private MinimalHost host(String name) {
        return sim.members().stream()
                .filter(host -> host.id().name().equals(name))
                .findFirst()
                .orElseThrow(() -> failure(sim.result().violation().orElse(name + " was excluded without a fault")));
    }

    private IllegalStateException failure(String what) {
        return new IllegalStateException(description + " failed: " + what);
    }
}
