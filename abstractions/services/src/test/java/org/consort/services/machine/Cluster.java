package org.consort.services.machine;

import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.service.Services;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;

/** Members with replicated services. A tick is half a second. */
final class Cluster extends ModelCluster<Cluster.Node> {

    Cluster(int members) {
        super(members);
        start();
    }

    Services at(int node) {
        return (Services) nodes.get(node).model.api();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(member);
    }

    private static Map<String, ReplicationAlgorithm> algorithms() {
        Map<String, ReplicationAlgorithm> algorithms = new TreeMap<>();
        ServiceLoader.load(ReplicationAlgorithm.class).forEach(each -> algorithms.put(each.name(), each));
        return algorithms;
    }

    /** One member. */
    final class Node extends ClusterNode<ServicesStateMachine> {

        Node(Member member) {
            super(Cluster.this, member, group -> new ServicesModel(group, algorithms()), ServicesStateMachine.class);
        }

        Services services() {
            return (Services) model.api();
        }
    }
}
