package org.consort.memory.machine;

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
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.memory.Memory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.abstraction.OrderedEntry;
import org.consort.testkit.abstraction.RecordingContext;
import org.consort.testkit.abstraction.StubGroup;

/** Members that share one log, which a test advances by hand. Some members may lag. One thread. */
final class Cluster {

    private static final int MOST_TURNS = 100_000;
    static final long LIMIT_BYTES = 1 << 22;

    final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> submissions = new ArrayDeque<>();
    private final List<Consumer<Node>> log = new ArrayList<>();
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

    Memory at(int node) {
        return (Memory) nodes.get(node).model.api();
    }

    /** Runs everything that is pending, except at members that lag. */
    void settle() {
        for (int turn = 0; turn < MOST_TURNS; turn++) {
            nodes.stream().filter(node -> !node.lags).forEach(Node::catchUp);
            nodes.forEach(RecordingContext::settle);
            Runnable next = submissions.poll();
            if (next == null) {
                assertSameState();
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

    private void assertSameState() {
        List<Node> present = nodes.stream().filter(node -> !node.lags).toList();
        for (Node node : present) {
            if (!Arrays.equals(present.get(0).save(), node.save())) {
                throw new AssertionError("states differ after entry " + index + " at " + node.member.id());
            }
        }
    }

    /** Removes a member from the view. */
    void crash(int node) {
        Node gone = nodes.get(node);
        gone.end();
        gone.machine.stop();
        gone.settle();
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

    /** The group continues on another line, as after a partition. */
    void changeLine() {
        line++;
        change(view.members());
    }

    private void change(List<Member> members) {
        index++;
        view = view(members);
        View next = view;
        log.add(node -> node.machine.viewChanged(next));
        settle();
    }

    private View view(List<Member> members) {
        int next = members.stream().mapToInt(Member::ordinal).max().orElse(0) + 1;
        return new View(line, index, index, View.Policy.MAJORITY, List.of(), next, members);
    }

    private static Member member(int ordinal) {
        return new Member(ordinal, new MemberId("m" + ordinal, 1000 + ordinal), Map.of(), Map.of());
    }

    private void order(Node from, byte[] payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        Receipt receipt = new Receipt(1, ++index);
        log.add(node -> {
            ByteBuffer result = node.machine.apply(
                    new OrderedEntry(receipt.index(), from.member, node == from, ByteBuffer.wrap(payload)));
            if (node == from) {
                node.callback(() -> outcome.complete(new Outcome.Done<>(receipt, result.asReadOnlyBuffer())));
            }
        });
    }

    /** One member. */
    final class Node extends RecordingContext {
        final Member member;
        final MemoryModel model;
        final StateMachine machine;
        boolean lags;
        boolean rejects;
        private int applied;

        Node(Member member) {
            super(new StubGroup(member::id, () -> view, () -> null));
            this.member = member;
            this.model = new MemoryModel(group(), LIMIT_BYTES);
            this.machine = model.machine(this);
            this.applied = log.size();
        }

        void catchUp() {
            while (applied < log.size()) {
                step();
            }
        }

        /** Applies only the next entry. */
        void step() {
            log.get(applied++).accept(this);
        }

        /** Applies an entry without a sender, only at this member. */
        void entry(ByteBuffer payload) {
            machine.apply(new OrderedEntry(++index, member, false, payload));
        }

        byte[] save() {
            return save(machine.snapshot());
        }

        byte[] save(Snapshot taken) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (Snapshot snapshot = taken) {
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
            submissions.add(() -> Cluster.this.order(this, copy, outcome));
        }

        /** As in the protocol: completes once this member has applied everything that is ordered. */
        @Override
        public void readPoint(Consumer<Outcome<Receipt>> then) {
            execute(() -> {
                if (lags) {
                    then.accept(new Outcome.NotExecuted<>(Outcome.Reason.BLOCKED, "it lags"));
                } else {
                    catchUp();
                    then.accept(new Outcome.Done<>(new Receipt(1, index), new Receipt(1, index)));
                }
            });
        }
    }
}
