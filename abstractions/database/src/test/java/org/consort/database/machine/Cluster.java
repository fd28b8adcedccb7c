package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;

/**
 * A test cluster whose members each run a database. The members' states are compared after each log entry. One tick is
 * 100 ms.
 */
final class Cluster extends ModelCluster<Cluster.Node> {

    /** The heap limit for rows at each member. */
    static final long HEAP_BYTES = 16L << 20;

    private int level;

    Cluster(int members) {
        this(members, 0);
    }

    Cluster(int members, long bootstrapMillis) {
        super(members, bootstrapMillis);
        start();
    }

    /** Raises the version level from 0 to the latest one. */
    Cluster raised() {
        level = Levels.LATEST;
        nodes.forEach(node -> node.machine.levelChanged(level));
        return this;
    }

    Database at(int node) {
        return (Database) nodes.get(node).model.api();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(member);
    }

    @Override
    protected void order(ClusterNode<?> from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        super.order(from, payload, outcome);
        assertSameState(Node::save);
    }

    /** One member of the cluster, with its database. */
    final class Node extends ClusterNode<DatabaseStateMachine> {

        Node(Member member) {
            super(
                    Cluster.this,
                    member,
                    group -> new DatabaseModel(group, 8, new HeapLimit(HEAP_BYTES)),
                    DatabaseStateMachine.class);
            machine.levelChanged(level);
        }
    }
}
