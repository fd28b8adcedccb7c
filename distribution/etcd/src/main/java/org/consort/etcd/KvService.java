package org.consort.etcd;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.DeleteRangeResponse;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RevisionRequest;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;

/** The service {@code KV}. Every write is one log entry, which the members evaluate when they apply it. */
record KvService(Store store, int transactionLimit, Executor readers) {

    CompletableFuture<RangeResponse> range(Credentials client, RangeRequest request) {
        RangeQuery query = new RangeQuery(request);
        Store.Read read =
                new Store.Read(query.range(), query.revision(), query.rowsToFetch(), !request.getSerializable());
        Executor executor = request.getRangeEnd().isEmpty() ? Runnable::run : readers;
        return store.read(
                client, read, executor, found -> query.response(found.range(), store.header(found.revision())));
    }

    CompletableFuture<PutResponse> put(Credentials client, PutRequest request) {
        return store.write(client, plan -> plan.put(request));
    }

    CompletableFuture<DeleteRangeResponse> delete(Credentials client, DeleteRangeRequest request) {
        return store.write(client, plan -> plan.delete(request));
    }

    CompletableFuture<TxnResponse> txn(Credentials client, TxnRequest request) {
        return store.write(client, plan -> plan.txn(request, transactionLimit));
    }

    CompletableFuture<EmptyResponse> compact(Credentials client, RevisionRequest request) {
        return store.currentUsers()
                .thenCompose(users -> {
                    users.access(client).checkRoot();
                    EtcdError.COMPACTED.throwIf(request.getRevision() <= store.compactRevision());
                    EtcdError.FUTURE_REVISION.throwIf(
                            request.getRevision() > store.header().getRevision());
                    return store.database().compact(request.getRevision() - 1);
                })
                .thenApply(done -> store.emptyResponse());
    }
}
