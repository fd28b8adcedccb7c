package org.consort.memory.machine;

import java.util.function.Consumer;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.memory.Memory;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;

/**
 * A test cluster whose members each run the shared memory model. Their states are compared whenever the cluster has
 * settled.
 */
final class Cluster extends ModelCluster<Cluster.Node> {

    static final long LIMIT_BYTES = 1 << 22;

    Cluster(int members) {
        super(members);
        start();
    }

    Memory at(int node) {
        return (Memory) nodes.get(node).model.api();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(member);
    }

    @Override
    public void settle() {
        super.settle();
        assertSameState(Node::save);
    }

    @Override
    protected void changeView() {
        super.changeView();
        settle();
    }

    /** One member of the cluster, with its shared memory. */
    final class Node extends ClusterNode<MemoryStateMachine> {

        Node(Member member) {
            super(Cluster.this, member, group -> new MemoryModel(group, LIMIT_BYTES), MemoryStateMachine.class);
        }

        /**
         * Simulates the protocol's read point: completes once this member has applied all ordered entries, or fails if
         * the member is set to lag.
         */
        @Override
        public void readPoint(Consumer<Outcome<Receipt>> then) {
            execute(() -> {
                if (lags) {
                    then.accept(new Outcome.NotExecuted<>(Outcome.Reason.BLOCKED, "it lags"));
                } else {
                    catchUp();
                    then.accept(new Outcome.Done<>(new Receipt(1, index()), new Receipt(1, index())));
                }
            });
        }
    }
}
