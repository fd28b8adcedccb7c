package org.consort.testkit.abstraction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;

/**
 * A member of a {@link ModelCluster}. It applies the events of the cluster's log. A test sets its fields to inject
 * faults.
 *
 * @param <M> the type of the state machine
 */
public class ClusterNode<M extends StateMachine> extends ModelNode<M> {

    /** While true, the node applies entries only when the test calls {@link #step} or {@link #catchUp}. */
    public boolean lags;

    /** While true, the node's submissions fail as not executed, with the reason that the group is busy. */
    public boolean rejects;

    /** While true, the node's submissions are held back until {@link #release} is called. */
    public boolean holds;

    /** The number of log events that this node has applied. */
    int applied;

    /** The last view that this node has applied. */
    View entered;

    private final ModelCluster<?> cluster;
    private final List<Runnable> held = new ArrayList<>();

    /** Creates a node at the end of the cluster's log, with an empty state. */
    public ClusterNode(ModelCluster<?> cluster, Member member, Function<Group, Model> model, Class<M> type) {
        super(member, new StubGroup(member::id, cluster::view, Object::new), model, type);
        this.cluster = cluster;
        this.applied = cluster.log.size();
        this.entered = cluster.view();
    }

    /** The last view that this node has applied. */
    public View entered() {
        return entered;
    }

    /** Applies the next event of the log. */
    public void step() {
        cluster.log.get(applied++).accept(this);
    }

    /** Applies all events of the log. */
    public void catchUp() {
        catchUp(cluster.log.size());
    }

    /** Applies the log up to this number of events, unless the incarnation has ended. */
    public void catchUp(int events) {
        while (applied < events && !isOver()) {
            step();
        }
    }

    /** Applies an entry at this node only, without a response. */
    public void entry(ByteBuffer payload) {
        machine.apply(new OrderedEntry(cluster.nextIndex(), member, false, payload));
    }

    /** Sends the submissions that were held back to the cluster for ordering. */
    public void release() {
        held.forEach(cluster::enqueue);
        held.clear();
    }

    @Override
    protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        if (rejects) {
            callback(() -> outcome.complete(new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "the test says so")));
            return;
        }
        ByteBuffer copy = copy(payload);
        Runnable submission = () -> cluster.order(this, copy, outcome);
        if (holds) {
            held.add(submission);
        } else {
            cluster.enqueue(submission);
        }
    }

    /** Returns a copy of a payload whose buffer still belongs to the caller. */
    protected static ByteBuffer copy(ByteBuffer payload) {
        return ByteBuffer.allocate(payload.remaining()).put(payload.duplicate()).flip();
    }
}
