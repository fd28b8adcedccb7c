package org.consort.benchmarks;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.processes.Await;

/**
 * Adapts etcd with its default settings and its log on disk. Each benchmark member starts one server of the etcd
 * cluster as a child process, which dies with the member, and is a client of that server. The adapter supports the map
 * workloads but not messages. The program {@code etcd} must be installed.
 */
public final class EtcdAdapter implements ProductAdapter {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
    static final int CLIENTS = 0;
    static final int SERVERS = 1;
    private static final int ROWS_LIMIT_BYTES = 1 << 28;
    // Field numbers of a server's status response.
    private static final int HEADER = 1;
    private static final int LEADER = 4;
    private static final int MEMBER_ID = 2;

    private final Process server;
    private final ManagedChannel channel;

    EtcdAdapter(MemberLocation location) throws IOException {
        server = new ProcessBuilder(command(location))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        channel = connect(location.port(CLIENTS));
        Await.until(STARTUP_TIMEOUT, "a server with a leader", () -> leader() != 0);
    }

    /** Returns a channel to the server that has this client port on loopback. */
    public static ManagedChannel connect(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .maxInboundMessageSize(ROWS_LIMIT_BYTES)
                .build();
    }

    static List<String> command(MemberLocation location) {
        String clients = "http://127.0.0.1:" + location.port(CLIENTS);
        String others = "http://" + location.address(location.index(), SERVERS);
        String cluster = IntStream.range(0, location.members())
                .mapToObj(i -> "m" + i + "=http://" + location.address(i, SERVERS))
                .collect(Collectors.joining(","));
        return List.of(
                // A member is killed without notice, and its server must not outlive it.
                "setpriv",
                "--pdeathsig=KILL",
                "etcd",
                "--name=m" + location.index(),
                "--data-dir=" + location.folder().resolve("etcd"),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + others,
                "--initial-advertise-peer-urls=" + others,
                "--initial-cluster=" + cluster,
                "--logger=zap",
                "--log-level=error");
    }

    private static UnknownFieldSet status(ManagedChannel channel) {
        return ClientCalls.blockingUnaryCall(
                channel,
                EtcdMap.method("etcdserverpb.Maintenance/Status"),
                CallOptions.DEFAULT,
                UnknownFieldSet.getDefaultInstance());
    }

    private long leader() {
        if (!server.isAlive()) {
            throw new IllegalStateException("etcd ended with " + server.exitValue() + ", see this member's log");
        }
        try {
            return EtcdMap.number(status(channel), LEADER);
        } catch (StatusRuntimeException e) {
            return 0;
        }
    }

    @Override
    public void submit(byte[] message) {
        throw new UnsupportedOperationException("etcd has no messages");
    }

    @Override
    public Optional<ReplicatedMap> map() {
        return Optional.of(new EtcdMap(channel));
    }

    @Override
    public boolean isLeader() {
        return isLeader(channel);
    }

    /** Returns true if the server at the other end of the channel is the leader. */
    public static boolean isLeader(ManagedChannel channel) {
        UnknownFieldSet status = status(channel);
        return EtcdMap.number(status, LEADER) == EtcdMap.number(EtcdMap.message(status, HEADER), MEMBER_ID);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.destroyForcibly();
    }
}
