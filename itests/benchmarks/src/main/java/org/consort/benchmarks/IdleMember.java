package org.consort.benchmarks;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.objects.DistributedCounter;
import org.consort.objects.LeaderElection;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.pbcast.GMS;

/**
 * One of two processes that join some groups, and then do nothing. With one group, Consort's member is the example of
 * the README.
 */
final class IdleMember {

    private IdleMember() {}

    /**
     * Joins the groups, prints JOINED, and waits until standard input is closed. The arguments are the product, the
     * member's index, the first port, and the number of groups.
     */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((main, e) -> System.out.println("FAILED " + e));
        int index = Integer.parseInt(arguments[1]);
        int port = Integer.parseInt(arguments[2]);
        int groups = Integer.parseInt(arguments[3]);
        switch (arguments[0]) {
            case "jgroups" -> OfJGroups.join(index, port, groups);
            case "hazelcast" -> OfHazelcast.join(index, port, groups);
            default -> OfConsort.join(index, port, groups);
        }
        System.out.println("JOINED");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private static void expectMembers(int expected, int found) {
        if (found != expected) {
            throw new IllegalStateException("a group has " + found + " members instead of " + expected);
        }
    }

    /**
     * Joins the groups with Consort. Each product's code is in a separate class, because only one product is on the
     * class path.
     */
    private static final class OfConsort {
        static void join(int index, int port, int count) throws Exception {
            Node node =
                    Node.start(NodeSettings.named("node-" + index).with("tcp", "port", String.valueOf(port + index)));
            List<Group> groups = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                groups.add(node.join(
                        GroupSettings.named("idle-" + i).seeds("127.0.0.1:" + port, "127.0.0.1:" + (port + 1))));
            }
            LeaderElection.of(groups.get(0), "greeter").run(lease -> System.out.println("leading"));
            DistributedCounter.of(groups.get(0), "starts").incrementAndGet();
            for (Group group : groups) {
                expectMembers(index + 1, group.joined().get().size());
            }
        }
    }

    /** Joins a cluster of Hazelcast, which has no separate groups. */
    private static final class OfHazelcast {
        static void join(int index, int port, int count) {
            if (count != 1) {
                throw new IllegalArgumentException("Hazelcast is measured with one group only");
            }
            MemberLocation location = new MemberLocation(index, 2, port, Path.of(""), Options.of(List.of()), false);
            HazelcastInstance member = Hazelcast.newHazelcastInstance(HazelcastAdapter.config(location));
            expectMembers(index + 1, member.getCluster().getMembers().size());
        }
    }

    /**
     * Joins the groups with JGroups: one channel for each group, configured by the {@code tcp.xml} that JGroups ships.
     */
    private static final class OfJGroups {
        static void join(int index, int port, int count) throws Exception {
            System.setProperty("jgroups.bind_addr", "127.0.0.1");
            for (int i = 0; i < count; i++) {
                int first = port + 2 * i;

                System.setProperty("jgroups.tcpping.initial_hosts", "127.0.0.1[" + first + "]");
                JChannel channel = new JChannel("tcp.xml");
                var stack = channel.getProtocolStack();
                stack.getTransport().setBindPort(first + index);
                stack.getTransport().getDiagnosticsHandler().setEnabled(false);
                // Disable port ranges, because the neighbouring ports belong to other groups.
                stack.<TCPPING>findProtocol(TCPPING.class).setPortRange(0);
                stack.<FD_SOCK2>findProtocol(FD_SOCK2.class)
                        .setBindAddress(InetAddress.getLoopbackAddress())
                        .setOffset(2 * count)
                        .setPortRange(0);
                if (index == 0) {
                    stack.<GMS>findProtocol(GMS.class).setJoinTimeout(1);
                }
                expectMembers(index + 1, channel.connect("idle-" + i).getView().size());
            }
        }
    }
}
