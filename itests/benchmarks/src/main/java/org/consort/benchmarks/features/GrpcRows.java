package org.consort.benchmarks.features;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consort.benchmarks.EtcdRequests;
import org.consort.benchmarks.StoreCluster;

/** etcd's gRPC API, served by Consort's containers and by etcd. */
final class GrpcRows {

    private static final int LEASE_SECONDS = 3600;

    private final RowList rows;
    private final int valueBytes;

    GrpcRows(RowList rows) {
        this.rows = rows;
        this.valueBytes = rows.sizes().smallBytes();
    }

    private void one(String feature, Input input, Store.Use use) {
        rows.one(feature, input, Store.consort(use), Store.etcd("etcd", use));
    }

    private void manyAndOne(String feature, Input input, Store.Use use) {
        rows.manyAndOne(feature, input, Store.consort(use), Store.etcd("etcd", use));
    }

    void addSmall() {
        manyAndOne("etcd.put", Input.bytes(valueBytes), GrpcRows::put);
        manyAndOne("etcd.get", Input.touched("linearizable, %d B", valueBytes), GrpcRows::get);
        manyAndOne("etcd.txn", Input.touched("compare, and put %d B", valueBytes), GrpcRows::compareAndPut);
        one("etcd.range", Input.touched("all of %d keys", rows.sizes().batch()), range(all -> all));
        // A client's lock asks for this.
        one(
                "etcd.range",
                Input.touched("the oldest of %d keys", rows.sizes().batch()),
                range(all -> EtcdRequests.limited(EtcdRequests.oldestFirst(all), 1)));
        one("etcd.lease", Input.fixed("grant, put, revoke"), this::lease);
        manyAndOne("etcd.keepAlive", Input.fixed("a lease for each caller"), GrpcRows::keepAlive);
        one("etcd.watch", Input.touched("a write to %d watches", rows.sizes().listeners()), this::watch);
    }

    /** Adds the rows that leave a large state behind. */
    void addLarge() {
        int keys = rows.sizes().rows();
        // The response also counts the keys of the whole range.
        one(
                "etcd.range",
                Input.touched("10 of %d keys, and their count", keys),
                range(all -> EtcdRequests.limited(all, 10)));
        one("etcd.range", Input.touched("all of %d keys", keys).nearLimit(), range(all -> all));
        one("etcd.put", Input.bytes(rows.sizes().largeBytes()).nearLimit(), GrpcRows::put);
    }

    private static Operation put(Store store, Trial trial) {
        byte[] value = Data.bytes(trial.size());
        return (caller, round) ->
                store.call(caller, "KV/Put", EtcdRequests.put("put/" + Data.ownKey(caller, round), value));
    }

    private static Operation get(Store store, Trial trial) {
        UnknownFieldSet request = EtcdRequests.key(store.newKey(trial, trial.size()));
        return (caller, round) -> store.call(caller, "KV/Range", request);
    }

    private static Operation compareAndPut(Store store, Trial trial) {
        String existing = store.newKey(trial, 1);
        byte[] value = Data.bytes(trial.size());
        return (caller, round) -> store.call(
                caller,
                "KV/Txn",
                EtcdRequests.ifExists(
                        existing, EtcdRequests.transaction(List.of(EtcdRequests.put("put/" + caller, value)))));
    }

    private Store.Use range(Function<UnknownFieldSet, UnknownFieldSet> selection) {
        return (store, trial) -> {
            UnknownFieldSet request = selection.apply(EtcdRequests.prefix(store.filledPrefix(trial, valueBytes)));
            return (caller, round) -> store.call(caller, "KV/Range", request);
        };
    }

    private Operation lease(Store store, Trial trial) {
        UnknownFieldSet put = EtcdRequests.put(trial.newName(), Data.bytes(valueBytes));
        return (caller, round) -> {
            long lease = round + 1L;
            store.call(caller, "Lease/LeaseGrant", EtcdRequests.grant(lease, LEASE_SECONDS));
            store.call(caller, "KV/Put", EtcdRequests.withLease(put, lease));
            store.call(caller, "Lease/LeaseRevoke", EtcdRequests.lease(lease));
        };
    }

    private static Operation keepAlive(Store store, Trial trial) {
        List<Operation> byCaller = new ArrayList<>();
        for (int i = 0; i < trial.callers(); i++) {
            UnknownFieldSet lease = EtcdRequests.lease(i + 1);
            store.call(i, "Lease/LeaseGrant", EtcdRequests.grant(i + 1, LEASE_SECONDS));
            trial.closeLater(() -> store.call(0, "Lease/LeaseRevoke", lease));
            Arrivals responses = new Arrivals(1);
            StreamObserver<UnknownFieldSet> requests = store.stream(trial, i, "Lease/LeaseKeepAlive", responses);
            byCaller.add((caller, round) -> {
                requests.onNext(lease);
                responses.await();
            });
        }
        return (caller, round) -> byCaller.get(caller).run(caller, round);
    }

    /** The watches of each node share a stream, as those of an etcd client do. */
    private Operation watch(Store store, Trial trial) throws Exception {
        String key = trial.newName();
        Arrivals responses = new Arrivals(trial.size());
        List<StreamObserver<UnknownFieldSet>> streams = IntStream.range(0, StoreCluster.NODES)
                .mapToObj(node -> store.stream(trial, node, "Watch/Watch", responses))
                .toList();
        for (int i = 0; i < trial.size(); i++) {
            streams.get(i % streams.size()).onNext(EtcdRequests.watch(key));
        }
        // The first response of each watch confirms its creation.
        responses.await();
        UnknownFieldSet put = EtcdRequests.put(key, Data.bytes(valueBytes));
        return (caller, round) -> {
            store.call(caller, "KV/Put", put);
            responses.await();
        };
    }
}
