package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.equilibrium.Equilibrium;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.sim.SeededRandom;

/**
 * A test cluster that runs in virtual time. Its members share one log, which they may apply with a delay, and an
 * unreliable network that loses and reorders messages. Not thread-safe.
 */
final class Cluster extends ModelCluster<Cluster.Node> {

    static final long GAP = 1_000;
    private static final int MAX_EVENTS = 2_000_000;

    /**
     * The network conditions for messages that do not go through the log.
     *
     * @param loss the fraction of messages that are lost
     * @param delay the maximum delay of a message
     */
    record NetworkConditions(double loss, long delay) {
        static final NetworkConditions FINE = new NetworkConditions(0, GAP / 10);
    }

    private record Event(long at, long number, Runnable what) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final SeededRandom random;
    NetworkConditions conditions = NetworkConditions.FINE;
    long logDelay = GAP;
    private long now;
    private long numbers;
    long said;
    long ordered;

    Cluster(int members) {
        this(members, 1);
    }

    Cluster(int members, long seed) {
        super(members);
        random = new SeededRandom(seed);
        start();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(member);
    }

    Equilibrium at(int node) {
        return nodes.get(node).api();
    }

    long now() {
        return now;
    }

    private void after(long delay, Runnable what) {
        events.add(new Event(now + delay, ++numbers, what));
    }

    /** Advances virtual time by the given amount and runs the events that become due. */
    void pass(long time) {
        long until = now + time;
        nodes.forEach(RecordingContext::settle);
        while (!events.isEmpty() && events.peek().at() <= until) {
            next();
        }
        now = until;
    }

    /** Advances virtual time until all members have stopped sending. */
    @Override
    public void settle() {
        nodes.forEach(RecordingContext::settle);
        for (int count = 0; !events.isEmpty(); count++) {
            if (count > MAX_EVENTS) {
                throw new AssertionError("the members never stop sending");
            }
            next();
        }
        assertSameState(Node::ledgers);
    }

    private void next() {
        Event event = events.remove();
        now = event.at();
        event.what().run();
        nodes.forEach(RecordingContext::settle);
    }

    /** Adds a member, which gets the state of a sponsor. */
    Node join(int sponsor) {
        Node node = prepare(sponsor);
        node.machine.viewChanged(node.entered());
        return join(node);
    }

    @Override
    protected void enqueue(Runnable submission) {
        after(1, submission);
    }

    @Override
    protected void appended(int events) {
        nodes.forEach(node -> after(random.between(1, logDelay), () -> node.catchUp(events)));
    }

    @Override
    protected void order(ClusterNode<?> from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        if (!from.isOver()) {
            ordered++;
            super.order(from, payload, outcome);
        }
    }

    /** Sends a message to the other members. For each receiver, the message has its own random delay or is lost. */
    private void spread(Node from, ByteBuffer payload) {
        said++;
        for (Node node : nodes) {
            if (node != from && !node.isCut && !from.isCut && !random.chance(conditions.loss())) {
                after(
                        random.between(1, conditions.delay()),
                        () -> node.receive(new OrderedEntry(0, from.member, false, payload)));
            }
        }
    }

    /** One member of the cluster, with its equilibrium model. */
    final class Node extends ClusterNode<EquilibriumStateMachine> {
        boolean isCut;

        Node(Member member) {
            super(Cluster.this, member, group -> new EquilibriumModel(group, GAP), EquilibriumStateMachine.class);
        }

        Equilibrium api() {
            return (Equilibrium) model.api();
        }

        String name() {
            return member.name();
        }

        private void receive(OrderedEntry entry) {
            if (!isOver() && entered().contains(entry.sender())) {
                machine.receive(entry);
            }
        }

        /** Returns the serialized part of the state that is replicated through the log. */
        private byte[] ledgers() {
            ByteWriter out = new ByteWriter();
            machine.state().all().forEach(agreement -> agreement.log().save().accept(out));
            return out.toBytes();
        }

        @Override
        public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
            if (level == Delivery.ATOMIC) {
                return super.submit(payload, level);
            }
            ByteBuffer copy = copy(payload);
            after(0, () -> spread(this, copy));
            return CompletableFuture.completedFuture(new Outcome.Done<>(new Receipt(1, 0), StateMachine.NOTHING));
        }

        @Override
        public void callAfter(long delayNanos, long token) {
            after(delayNanos, () -> {
                if (!isOver()) {
                    machine.alarm(token);
                }
            });
        }
    }
}
