package org.consort.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;
import org.consort.processes.Await;

/**
 * Apache Ratis on its own transport, gRPC. Each member has a server, and a client that sends ordered asynchronous
 * requests.
 */
final class RatisAdapter implements ProductAdapter {

    private final RaftServer server;
    private final RaftClient client;
    private final DivisionInfo info;

    RatisAdapter(MemberLocation location, Sink sink) throws IOException {
        List<RaftPeer> peers = IntStream.range(0, location.members())
                .mapToObj(member -> RaftPeer.newBuilder()
                        .setId("m" + member)
                        .setAddress(location.address(member, 0))
                        .build())
                .toList();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(0, 1)), peers);
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, location.host());
        GrpcConfigKeys.Server.setPort(properties, location.port(0));
        RaftServerConfigKeys.setStorageDir(properties, List.of(location.folder().toFile()));
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 10_000);
        // No delay between appends, and no elections because of the load.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND.multiply(2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(4));
        server = RaftServer.newBuilder()
                .setServerId(peers.get(location.index()).getId())
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStateMachine(new Machine(sink))
                .setProperties(properties)
                .build();
        server.start();
        info = server.getDivision(group.getGroupId()).getInfo();
        Await.until("a leader", () -> info.getLeaderId() != null);
        client = RaftClient.newBuilder()
                .setRaftGroup(group)
                .setLeaderId(info.getLeaderId())
                .setProperties(properties)
                .build();
    }

    @Override
    public void submit(byte[] message) {
        client.async()
                .send(Message.valueOf(UnsafeByteOperations.unsafeWrap(message)))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        System.err.println("given up: " + failure);
                    }
                });
    }

    @Override
    public boolean isLeader() {
        return info.isLeader();
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }

    private static final class Machine extends BaseStateMachine {
        private final Sink sink;

        Machine(Sink sink) {
            this.sink = sink;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            byte[] message = transaction.getStateMachineLogEntry().getLogData().toByteArray();
            sink.deliver(message, 0, message.length);
            updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
            return CompletableFuture.completedFuture(Message.EMPTY);
        }

        /** There is no state, and Ratis deletes only entries that all members have. */
        @Override
        public long takeSnapshot() {
            return getLastAppliedTermIndex().getIndex();
        }
    }
}
