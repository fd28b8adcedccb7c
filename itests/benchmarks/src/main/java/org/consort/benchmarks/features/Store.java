package org.consort.benchmarks.features;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.consort.benchmarks.EtcdAdapter;
import org.consort.benchmarks.EtcdMap;
import org.consort.benchmarks.EtcdRequests;
import org.consort.benchmarks.NodeHomes;
import org.consort.benchmarks.StoreCluster;
import org.consort.processes.ProcessCluster;

/** A running {@link StoreCluster}, with a gRPC channel to each node. */
final class Store {

    private static final int FILLING_THREADS = 8;

    /** By default, a transaction of etcd has at most 128 steps, and 1.5 MiB. */
    private static final int TRANSACTION_STEPS = 125;

    private static final int TRANSACTION_BYTES = 1_000_000;

    /** How much longer than usual the first row warms new containers up. */
    private static final int FIRST_WARM_UPS = 10;

    private final Testbed testbed;
    private final ProcessCluster processes;
    private final StoreCluster cluster;
    private final Members<Integer> nodes;
    private final Members<ManagedChannel> channels;
    private boolean isCold = true;

    /** Prepares an operation on either kind of store. */
    @FunctionalInterface
    interface Use {
        Operation prepare(Store store, Trial trial) throws Exception;
    }

    private Store(Testbed testbed, ProcessCluster processes, StoreCluster cluster) {
        this.testbed = testbed;
        this.processes = processes;
        this.cluster = cluster;
        List<ManagedChannel> byNode = IntStream.range(0, StoreCluster.NODES)
                .mapToObj(node -> EtcdAdapter.connect(cluster.clientPort(node)))
                .toList();
        byNode.forEach(channel -> testbed.closeLater(channel::shutdownNow));
        this.nodes = Members.numbers(StoreCluster.NODES).leaderFirst(node -> EtcdAdapter.isLeader(byNode.get(node)));
        this.channels = nodes.map(byNode::get);
    }

    static Store ofConsort(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared("consort-etcd", () -> {
            try {
                NodeHomes.script();
            } catch (IOException notBuilt) {
                throw new MissingProgramException(String.valueOf(notBuilt.getMessage()));
            }
            ProcessCluster processes = testbed.closeLater(ProcessCluster.onLoopback());
            return new Store(testbed, processes, StoreCluster.startContainers(processes, testbed.newFolders()));
        });
    }

    static Store ofEtcd(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared("etcd", () -> {
            MissingProgramException.check("etcd", "etcd-server");
            ProcessCluster processes = testbed.closeLater(ProcessCluster.onLoopback());
            return new Store(testbed, processes, StoreCluster.startEtcd(processes, testbed.newFolders()));
        });
    }

    static Side consort(Use use) {
        return new Side("Consort", trial -> ofConsort(trial).containerMeter(use, trial));
    }

    static Side etcd(String name, Use use) {
        return new Side(name, trial -> ofEtcd(trial).meter(use, trial));
    }

    /** The processor time is that of the servers. */
    private Meter meter(Use use, Trial trial) throws Exception {
        return new Callers(use.prepare(this, trial), trial, () -> ProcessorTime.of(processes.processes()));
    }

    /**
     * Like {@link #meter}, but warms up for the whole time. A container compiles late, so its compiler seems quiet
     * while it is still interpreting.
     */
    private Meter containerMeter(Use use, Trial trial) throws Exception {
        Meter callers = meter(use, trial);
        return new Meter() {
            @Override
            public Sample measure(Duration time) throws Exception {
                return callers.measure(time);
            }

            @Override
            public void warmUp(Timing timing) throws Exception {
                callers.measure(timing.warmUp().multipliedBy(isCold ? FIRST_WARM_UPS : 1));
                isCold = false;
            }
        };
    }

    /** The port at which a caller's node serves etcd's API. */
    int clientPort(int caller) {
        return cluster.clientPort(nodes.at(caller));
    }

    /** The port at which a caller's container serves Consort's HTTP API. */
    int httpPort(int caller) {
        return cluster.httpPort(nodes.at(caller));
    }

    /** The home directory of a caller's container. */
    Path home(int caller) {
        return cluster.home(nodes.at(caller));
    }

    /** Calls a method, such as {@code KV/Put}, at a caller's node. */
    void call(int caller, String method, UnknownFieldSet request) {
        ClientCalls.blockingUnaryCall(channels.at(caller), descriptor(method), CallOptions.DEFAULT, request);
    }

    /** Opens a stream to a caller's node until the end of the trial, and reports each response. */
    StreamObserver<UnknownFieldSet> stream(Trial trial, int caller, String method, Arrivals responses) {
        ClientCall<UnknownFieldSet, UnknownFieldSet> call = channels.at(caller)
                .newCall(
                        descriptor(method).toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT);
        trial.closeLater(() -> call.cancel("the trial is over", null));
        return ClientCalls.asyncBidiStreamingCall(call, new StreamObserver<>() {
            @Override
            public void onNext(UnknownFieldSet response) {
                responses.arrive();
            }

            @Override
            public void onError(Throwable cause) {
                // Every stream ends with its cancellation. If one ends sooner, the wait for its responses fails.
            }

            @Override
            public void onCompleted() {
                // Likewise.
            }
        });
    }

    private static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> descriptor(String method) {
        return EtcdMap.method("etcdserverpb." + method);
    }

    /** Writes a new key with a value of this size, and returns the key. */
    String newKey(Trial trial, int valueBytes) {
        String key = trial.newName();
        call(0, "KV/Put", EtcdRequests.put(key, Data.bytes(valueBytes)));
        return key;
    }

    /** Returns a prefix that has as many keys as the trial's size. Rows of the same size share these keys. */
    String filledPrefix(Trial trial, int valueBytes) throws Exception {
        String prefix = "keys-" + trial.size() + "/";
        return testbed.shared(cluster.home(0) + prefix, () -> {
            byte[] value = Data.bytes(valueBytes);
            int step = Math.max(1, Math.min(TRANSACTION_STEPS, TRANSACTION_BYTES / valueBytes));
            trial.inParallel(
                    FILLING_THREADS,
                    (trial.size() + step - 1) / step,
                    transaction -> call(
                            0,
                            "KV/Txn",
                            EtcdRequests.transaction(IntStream.range(
                                            transaction * step, Math.min(trial.size(), (transaction + 1) * step))
                                    .mapToObj(key -> EtcdRequests.put(prefix + key, value))
                                    .toList())));
            return prefix;
        });
    }
}
