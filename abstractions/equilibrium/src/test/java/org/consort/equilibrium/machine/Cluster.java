package org.consort.equilibrium.machine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.equilibrium.Equilibrium;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.abstraction.StubGroup;
import org.consort.testkit.sim.SeededRandom;

/** Members with a common log and an unreliable network, in virtual time: messages are lost and reordered, and members lag behind. For one thread. */
final class Cluster {

    static final long GAP = 1_000;
    private static final long LOG_DELAY = GAP;
    private static final int MOST_EVENTS = 2_000_000;

    /**
     * The conditions of the network for messages outside the log.
     *
     * @param loss share of the messages that are lost
     * @param delay maximum time that a message takes
     */
    record NetworkConditions(double loss, long delay) {
        static final NetworkConditions FINE = new NetworkConditions(0, GAP / 10);
    }

    private record Event(long at, long number, Runnable what) {}

    final List<Node> nodes = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final List<Consumer<Node>> log = new ArrayList<>();
    private final SeededRandom random;
    NetworkConditions conditions = NetworkConditions.FINE;
    private View view;
    private long index = 1;
    private long now;
    private long numbers;
    long said;
    long ordered;

    Cluster(int members) {
        this(members, 1);
    }

    Cluster(int members, long seed) {
        random = new SeededRandom(seed);
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            all.add(member(i));
        }
        view = view(all);
        all.forEach(member -> nodes.add(new Node(member)));
        nodes.forEach(node -> node.machine.viewChanged(view));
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

    /** Lets this much time pass. */
    void pass(long time) {
        long until = now + time;
        nodes.forEach(RecordingContext::settle);
        while (!events.isEmpty() && events.peek().at() <= until) {
            next();
        }
        now = until;
    }

    /** Lets time pass until no member sends anything any more. */
    void settle() {
        nodes.forEach(RecordingContext::settle);
        for (int count = 0; !events.isEmpty(); count++) {
            if (count > MOST_EVENTS) {
                throw new AssertionError("the members never stop sending");
            }
            next();
        }
        assertSameState();
    }

    private void next() {
        Event event = events.remove();
        now = event.at();
        event.what().run();
        nodes.forEach(RecordingContext::settle);
    }

    <T> T settled(CompletableFuture<T> future) {
        settle();
        if (!future.isDone()) {
            throw new AssertionError("it is still pending");
        }
        return future.join();
    }

    /** The replicated state must be the same everywhere. */
    private void assertSameState() {
        byte[] first = nodes.get(0).ledgers();
        for (Node node : nodes) {
            if (!Arrays.equals(first, node.ledgers())) {
                throw new AssertionError("replicated states differ after entry " + index + " at " + node.member.id());
            }
        }
    }

    /** Removes a member from the view. */
    void crash(int node) {
        Node gone = nodes.remove(node);
        gone.isGone = true;
        gone.end();
        gone.machine.stop();
        gone.settle();
        change(view.members().stream()
                .filter(m -> !m.id().equals(gone.member.id()))
                .toList());
    }

    /** Adds a member, which gets the state of a sponsor. */
    Node join(int sponsor) {
        Node node = new Node(member(view.nextOrdinal()));
        node.restore(nodes.get(sponsor).save());
        node.applied = nodes.get(sponsor).applied;
        node.machine.viewChanged(nodes.get(sponsor).entered);
        node.entered = nodes.get(sponsor).entered;
        List<Member> more = new ArrayList<>(view.members());
        more.add(node.member);
        nodes.add(node);
        change(more);
        return node;
    }

    /** Replaces the state machine of a member. */
    void replace(int at) {
        Node old = nodes.get(at);
        old.catchUp(log.size());
        Node next = new Node(old.member);
        next.restore(old.save());
        old.isGone = true;
        old.end();
        old.machine.stop();
        old.settle();
        next.applied = old.applied;
        next.entered = old.entered;
        nodes.set(at, next);
        next.machine.viewChanged(old.entered);
    }

    private void change(List<Member> members) {
        index++;
        view = view(members);
        View next = view;
        append(node -> {
            node.entered = next;
            node.machine.viewChanged(next);
        });
    }

    private void append(Consumer<Node> entry) {
        log.add(entry);
        int upTo = log.size();
        nodes.forEach(node -> after(random.between(1, LOG_DELAY), () -> node.catchUp(upTo)));
    }

    private View view(List<Member> members) {
        int next = members.stream().mapToInt(Member::ordinal).max().orElse(0) + 1;
        int ordinal = view == null ? next : Math.max(next, view.nextOrdinal());
        return new View(1, index, index, View.Policy.MAJORITY, List.of(), ordinal, members);
    }

    private static Member member(int ordinal) {
        return new Member(ordinal, new MemberId("m" + ordinal, 1000 + ordinal), Map.of(), Map.of());
    }

    private void order(Node from, byte[] payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        if (from.isGone) {
            return;
        }
        ordered++;
        Receipt receipt = new Receipt(1, ++index);
        append(node -> {
            ByteBuffer result = node.machine.apply(
                    new OrderedEntry(receipt.index(), from.member, node == from, ByteBuffer.wrap(payload)));
            if (node == from) {
                node.callback(() -> outcome.complete(new Outcome.Done<>(receipt, result.asReadOnlyBuffer())));
            }
        });
    }

    /** Sends a message to the other members. Each gets it at another time, or not at all. */
    private void spread(Node from, byte[] payload) {
        said++;
        for (Node node : nodes) {
            if (node != from && !node.isCut && !from.isCut && !random.chance(conditions.loss())) {
                after(
                        random.between(1, conditions.delay()),
                        () -> node.receive(new OrderedEntry(0, from.member, false, ByteBuffer.wrap(payload))));
            }
        }
    }

    /** One member. */
    final class Node extends RecordingContext {
        final Member member;
        final EquilibriumModel model;
        final StateMachine machine;
        boolean isCut;
        boolean isGone;
        private View entered = view;
        private int applied;

        Node(Member member) {
            super(new StubGroup(member::id, () -> view, () -> null));
            this.member = member;
            this.model = new EquilibriumModel(group(), GAP);
            this.machine = model.machine(this);
            this.applied = log.size();
        }

        Equilibrium api() {
            return (Equilibrium) model.api();
        }

        String name() {
            return member.name();
        }

        private void receive(OrderedEntry entry) {
            if (!isGone && entered.contains(entry.sender())) {
                machine.receive(entry);
            }
        }

        private void catchUp(int upTo) {
            while (applied < upTo && !isGone) {
                log.get(applied++).accept(this);
            }
        }

        /** The replicated part of the state. */
        private byte[] ledgers() {
            ByteWriter out = new ByteWriter();
            ((EquilibriumStateMachine) machine)
                    .state()
                    .all()
                    .forEach(agreement -> agreement.log().save().accept(out));
            return out.toBytes();
        }

        byte[] save() {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (Snapshot snapshot = machine.snapshot()) {
                snapshot.writeTo(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return out.toByteArray();
        }

        private void restore(byte[] state) {
            try {
                machine.restore(new ByteArrayInputStream(state));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
            if (level == Delivery.ATOMIC) {
                return super.submit(payload, level);
            }
            byte[] copy = copy(payload);
            after(0, () -> spread(this, copy));
            return CompletableFuture.completedFuture(new Outcome.Done<>(new Receipt(1, 0), StateMachine.NOTHING));
        }

        @Override
        protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
            byte[] copy = copy(payload);
            after(1, () -> Cluster.this.order(this, copy, outcome));
        }

        private static byte[] copy(ByteBuffer payload) {
            byte[] copy = new byte[payload.remaining()];
            payload.duplicate().get(copy);
            return copy;
        }

        @Override
        public void callAfter(long delayNanos, long token) {
            after(delayNanos, () -> {
                if (!isGone) {
                    machine.alarm(token);
                }
            });
        }
    }
}
