package org.consort.testkit.abstraction;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;

/**
 * A test fixture in which several members run one model and share a log, which the test advances step by step. There is
 * no host, protocol or network. By default, all members that do not lag apply an entry before the next one is ordered.
 * A subclass creates the nodes, and calls {@link #start} in its constructor. Not thread-safe.
 *
 * @param <N> the type of the nodes
 */
public abstract class ModelCluster<N extends ClusterNode<?>> {

    private static final int MAX_TURNS = 200_000;

    /** The nodes of the current view, oldest first. */
    public final List<N> nodes = new ArrayList<>();

    final List<Consumer<ClusterNode<?>>> log = new ArrayList<>();

    private final Deque<Runnable> submissions = new ArrayDeque<>();
    private View view;
    private long index = 1;
    private long timeline;
    private int nextOrdinal;

    /** Creates a cluster whose first view has this many members. They are named {@code m0}, {@code m1}, and so on. */
    protected ModelCluster(int size) {
        this(size, 0);
    }

    /**
     * Creates a cluster with this many members, for a group that was bootstrapped at the given time, in milliseconds
     * since 1970.
     */
    protected ModelCluster(int size, long bootstrapMillis) {
        timeline = bootstrapMillis << Short.SIZE | 1;
        List<Member> members = new ArrayList<>();
        while (members.size() < size) {
            members.add(nextMember());
        }
        view = view(members);
    }

    /** Creates the node of a member. */
    protected abstract N newNode(Member member);

    /** Creates the nodes, and applies the first view. */
    protected final void start() {
        view.members().forEach(member -> nodes.add(newNode(member)));
        log.add(entering(view));
        nodes.forEach(ClusterNode::catchUp);
    }

    /** Returns the last view in the log. */
    public View view() {
        return view;
    }

    /** The index of the last entry of the log. */
    public long index() {
        return index;
    }

    /**
     * Runs pending tasks and orders pending submissions until none are left. Does not fire timers, and does not apply
     * entries at nodes that lag.
     */
    public void settle() {
        for (int turn = 0; turn < MAX_TURNS; turn++) {
            catchUp();
            nodes.forEach(RecordingContext::settle);
            if (!orderNext()) {
                return;
            }
        }
        throw new AssertionError("the cluster does not settle");
    }

    /**
     * Runs all pending work with {@code settle}, asserts that the future has then completed, and returns its result.
     */
    public <T> T settled(CompletableFuture<T> future) {
        settle();
        if (!future.isDone()) {
            throw new AssertionError("the future is still pending");
        }
        return future.join();
    }

    /** Appends the oldest pending submission to the log. Returns false if no submission is pending. */
    public boolean orderNext() {
        Runnable next = submissions.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    /** Fires all timers and then runs all pending work, repeating both steps the given number of times. */
    public void tick(int times) {
        for (int i = 0; i < times; i++) {
            nodes.forEach(ModelNode::fireTimers);
            settle();
        }
    }

    /** Stops a node, and removes it from the view. */
    public void crash(int node) {
        N gone = nodes.remove(node);
        gone.stop();
        gone.settle();
        changeView();
    }

    /** Adds a member that starts with a copy of the oldest member's state. */
    public N join() {
        return join(prepare(0));
    }

    /** Adds a node that {@link #prepare} has created to the view. */
    public N join(N node) {
        nodes.add(node);
        changeView();
        return node;
    }

    /**
     * Creates a node with a copy of the state of the node at index {@code sponsor}. The new node is not yet in the
     * view.
     */
    public N prepare(int sponsor) {
        return prepare(sponsor, nextMember());
    }

    /** Like {@link #prepare(int)}, for a node with the given ID, such as the next incarnation of a member. */
    public N prepare(int sponsor, MemberId id) {
        return prepare(sponsor, new Member(nextOrdinal++, id, Map.of(), Map.of()));
    }

    private N prepare(int sponsor, Member member) {
        N node = newNode(member);
        transfer(nodes.get(sponsor), node);
        return node;
    }

    /**
     * Replaces the model at a member, as an update of its bundle does.
     *
     * @param register repeats at the new node the registrations that users had made at the old node
     */
    public void replace(int at, Consumer<N> register) {
        N old = nodes.get(at);
        old.catchUp();
        N next = newNode(old.member);
        register.accept(next);
        transfer(old, next);
        old.stop();
        old.settle();
        nodes.set(at, next);
        next.machine.viewChanged(next.entered);
        old.takeRefused().forEach(next::submitUntilOrdered);
    }

    /**
     * Simulates a restart of all processes. Each member returns as a new incarnation, and rebuilds its state by
     * replaying the log.
     */
    public void restart() {
        submissions.clear();
        nodes.replaceAll(old -> {
            old.stop();
            MemberId id = new MemberId(old.member.name(), old.member.id().incarnation() + 100);
            N next = newNode(new Member(nextOrdinal++, id, Map.of(), Map.of()));
            next.applied = 0;
            return next;
        });
        catchUp();
        changeView();
    }

    /** Continues the group on another timeline, as after a partition. */
    public void changeTimeline() {
        timeline++;
        changeView();
    }

    /** Asserts that all nodes that do not lag have the same state. The given function returns a node's state. */
    protected final void assertSameState(Function<N, byte[]> state) {
        List<N> current = nodes.stream().filter(node -> !node.lags).toList();
        byte[] first = current.isEmpty() ? new byte[0] : state.apply(current.get(0));
        for (N node : current) {
            if (!Arrays.equals(first, state.apply(node))) {
                throw new AssertionError("states differ after entry " + index + " at " + node.member.id());
            }
        }
    }

    /** Schedules a submission for ordering. By default, it is queued until {@link #orderNext} runs it. */
    protected void enqueue(Runnable submission) {
        submissions.add(submission);
    }

    /**
     * Called when the log has grown to this number of events. By default, the nodes that do not lag apply the new event
     * at once.
     */
    protected void appended(int events) {
        catchUp();
    }

    /** Appends a submission to the log. */
    protected void order(ClusterNode<?> from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        Receipt receipt = new Receipt(1, nextIndex());
        append(node -> {
            ByteBuffer result =
                    node.machine.apply(new OrderedEntry(receipt.index(), from.member, node == from, payload));
            if (node == from) {
                node.callback(() -> outcome.complete(new Outcome.Done<>(receipt, result.asReadOnlyBuffer())));
            }
        });
    }

    /** Appends a view that consists of the current nodes to the log. */
    protected void changeView() {
        index++;
        view = view(nodes.stream().map(node -> node.member).toList());
        append(entering(view));
    }

    long nextIndex() {
        return ++index;
    }

    private void append(Consumer<ClusterNode<?>> event) {
        log.add(event);
        appended(log.size());
    }

    private void catchUp() {
        nodes.stream().filter(node -> !node.lags).toList().forEach(ClusterNode::catchUp);
    }

    private static void transfer(ClusterNode<?> from, ClusterNode<?> to) {
        to.restore(from.save());
        to.applied = from.applied;
        to.entered = from.entered;
    }

    private static Consumer<ClusterNode<?>> entering(View next) {
        return node -> {
            node.entered = next;
            node.machine.viewChanged(next);
        };
    }

    private View view(List<Member> members) {
        return new View(timeline, index, index, View.Policy.MAJORITY, List.of(), nextOrdinal, members);
    }

    private Member nextMember() {
        int ordinal = nextOrdinal++;
        return new Member(ordinal, new MemberId("m" + ordinal, 1000 + ordinal), Map.of(), Map.of());
    }
}
