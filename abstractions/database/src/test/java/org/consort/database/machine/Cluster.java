package org.consort.database.machine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.database.Database;
import org.consort.spi.model.Snapshot;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.abstraction.StubGroup;

/** Members that share one log, which a test advances by hand. All of them apply an entry before the next one. One thread. */
final class Cluster {

    /** How much memory rows may take at each member. */
    static final long HEAP_BYTES = 16L << 20;

    private static final int MOST_TURNS = 100_000;

    final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> submissions = new ArrayDeque<>();
    private View view;
    private long index = 1;
    private long line = 1;

    Cluster(int members) {
        List<Member> all = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            all.add(member(i));
        }
        view = view(all);
        all.forEach(member -> nodes.add(new Node(member)));
        nodes.forEach(node -> node.machine.viewChanged(view));
    }

    Database at(int node) {
        return (Database) nodes.get(node).model.api();
    }

    /** Runs everything that is pending, except timers. */
    void settle() {
        for (int turn = 0; turn < MOST_TURNS; turn++) {
            nodes.forEach(RecordingContext::settle);
            Runnable next = submissions.poll();
            if (next == null) {
                return;
            }
            next.run();
        }
        throw new AssertionError("does not settle");
    }

    <T> T settled(CompletableFuture<T> future) {
        settle();
        if (!future.isDone()) {
            throw new AssertionError("is still open");
        }
        return future.join();
    }

    /** Advances the time by this many tenths of a second. */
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

    /** Adds a member, with the state of the first one. */
    Node join() {
        Node node = new Node(member(view.nextOrdinal()));
        node.restore(nodes.get(0).save());
        List<Member> more = new ArrayList<>(view.members());
        more.add(node.member);
        nodes.add(node);
        change(more);
        return node;
    }

    private void change(List<Member> members) {
        index++;
        view = view(members);
        nodes.forEach(node -> node.machine.viewChanged(view));
    }

    /** The group continues on another line, as after a partition. */
    void changeLine() {
        line++;
        change(view.members());
    }

    private View view(List<Member> members) {
        return new View(
                line,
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
        for (Node node : nodes) {
            ByteBuffer result = node.machine.apply(new OrderedEntry(index, from.member, node == from, payload));
            if (node == from) {
                node.callback(() -> outcome.complete(new Outcome.Done<>(receipt, result.asReadOnlyBuffer())));
            }
        }
        byte[] state = nodes.get(0).save();
        nodes.forEach(node -> {
            if (!Arrays.equals(state, node.save())) {
                throw new AssertionError("states differ after entry " + index + " at " + node.member.id());
            }
        });
    }

    /** One member. */
    final class Node extends RecordingContext {
        final Member member;
        final DatabaseModel model;
        DatabaseStateMachine machine;
        boolean rejects;

        Node(Member member) {
            super(new StubGroup(member::id, () -> view, () -> null));
            this.member = member;
            this.model = new DatabaseModel(group(), 8, new HeapLimit(HEAP_BYTES));
            this.machine = (DatabaseStateMachine) model.machine(this);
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

        @Override
        protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
            if (rejects) {
                callback(() -> outcome.complete(new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "the test says so")));
                return;
            }
            byte[] copy = new byte[payload.remaining()];
            payload.duplicate().get(copy);
            submissions.add(() -> Cluster.this.order(this, ByteBuffer.wrap(copy), outcome));
        }
    }
}
