package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.service.Services;
import org.consort.spi.model.Snapshot;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.abstraction.StubGroup;

/** Members that share a log, which a test advances by hand: all of them apply an entry before the next one is ordered. For one thread. */
final class Cluster {

    private static final int MOST_TURNS = 200_000;

    final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> submissions = new ArrayDeque<>();
    private final List<Consumer<ServicesStateMachine>> log = new ArrayList<>();
    private View view;
    private long index = 1;

    Cluster(int members) {
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            all.add(member(i));
        }
        view = view(all);
        all.forEach(member -> nodes.add(new Node(member)));
        install(view);
    }

    Services at(int node) {
        return (Services) nodes.get(node).model.api();
    }

    /** Runs until nothing is pending but timers. */
    void settle() {
        for (int turn = 0; turn < MOST_TURNS; turn++) {
            nodes.forEach(RecordingContext::settle);
            if (!orderNext()) {
                return;
            }
        }
        throw new AssertionError("does not come to rest");
    }

    /** Orders the oldest submission; false if there is none. */
    boolean orderNext() {
        Runnable next = submissions.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    <T> T settled(CompletableFuture<T> future) {
        settle();
        if (!future.isDone()) {
            throw new AssertionError("it is still pending");
        }
        return future.join();
    }

    /** Lets this many half seconds pass. */
    void tick(int times) {
        for (int i = 0; i < times; i++) {
            nodes.forEach(node -> node.takeAlarms().forEach(node.machine::alarm));
            settle();
        }
    }

    /** Removes a member from the view. */
    void crash(int node) {
        Node gone = nodes.get(node);
        gone.end();
        gone.machine.stop();
        nodes.remove(node);
        change(view.members().stream()
                .filter(m -> !m.id().equals(gone.member.id()))
                .toList());
    }

    /** Adds a member, which gets the state of the first one. */
    Node join() {
        return join(prepare());
    }

    /** A member with the state of the first one, which is not in the view yet. */
    Node prepare() {
        Node node = new Node(member(view.nextOrdinal()));
        node.restore(nodes.get(0).save());
        return node;
    }

    View view() {
        return view;
    }

    Node join(Node node) {
        List<Member> more = new ArrayList<>(view.members());
        more.add(node.member);
        nodes.add(node);
        change(more);
        return node;
    }

    /** Replaces the model at a member, as an update of its bundle does. The caller registers again what users had registered. */
    void replace(int at, Consumer<Services> register) {
        Node old = nodes.get(at);
        byte[] state = old.save();
        Node node = new Node(old.member);
        register.accept((Services) node.model.api());
        node.restore(state);
        nodes.set(at, node);
        old.end();
        old.machine.stop();
        node.machine.viewChanged(view);
    }

    private void change(List<Member> members) {
        index++;
        view = view(members);
        install(view);
    }

    private void install(View next) {
        log.add(machine -> machine.viewChanged(next));
        nodes.forEach(node -> node.machine.viewChanged(next));
    }

    /** All processes end, and return with nothing but the log. */
    void restart() {
        List<Node> before = List.copyOf(nodes);
        nodes.clear();
        submissions.clear();
        for (Node old : before) {
            old.end();
            old.machine.stop();
            MemberId id = old.member.id();
            nodes.add(new Node(new Member(
                    view.nextOrdinal() + nodes.size(),
                    new MemberId(id.name(), id.incarnation() + 100),
                    Map.of(),
                    Map.of())));
        }
        nodes.forEach(node -> log.forEach(event -> event.accept(node.machine)));
        change(nodes.stream().map(node -> node.member).toList());
    }

    private View view(List<Member> members) {
        return new View(
                1,
                index,
                index,
                View.Policy.MAJORITY,
                List.of(),
                members.get(members.size() - 1).ordinal() + 1,
                members);
    }

    private static Member member(int ordinal) {
        return new Member(ordinal, new MemberId("m" + ordinal, 1000 + ordinal), Map.of(), Map.of());
    }

    private void order(Node from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        index++;
        Receipt receipt = new Receipt(1, index);
        long at = index;
        log.add(machine -> machine.apply(new OrderedEntry(at, from.member, false, payload.duplicate())));
        for (Node node : List.copyOf(nodes)) {
            ByteBuffer result = node.machine.apply(new OrderedEntry(index, from.member, node == from, payload));
            if (node == from) {
                node.callback(() -> outcome.complete(new Outcome.Done<>(receipt, result.asReadOnlyBuffer())));
            }
        }
    }

    /** One member. */
    final class Node extends RecordingContext {
        final Member member;
        final ServicesModel model;
        final ServicesStateMachine machine;
        boolean holds;
        private final List<Runnable> held = new ArrayList<>();

        Node(Member member) {
            super(new StubGroup(member::id, () -> view, () -> null));
            this.member = member;
            Map<String, ReplicationAlgorithm> algorithms = new TreeMap<>();
            ServiceLoader.load(ReplicationAlgorithm.class).forEach(each -> algorithms.put(each.name(), each));
            this.model = new ServicesModel(group(), algorithms);
            this.machine = (ServicesStateMachine) model.machine(this);
        }

        Services services() {
            return (Services) model.api();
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

        void restore(byte[] state) {
            try {
                machine.restore(new ByteArrayInputStream(state));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Submits what it held back. */
        void release() {
            submissions.addAll(held);
            held.clear();
        }

        @Override
        protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
            byte[] copy = new byte[payload.remaining()];
            payload.duplicate().get(copy);
            Runnable submission = () -> Cluster.this.order(this, ByteBuffer.wrap(copy), outcome);
            if (holds) {
                held.add(submission);
            } else {
                submissions.add(submission);
            }
        }
    }
}
