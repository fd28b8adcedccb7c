package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.consort.database.DatabaseError;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RevisionRequest;
import org.consort.etcd.proto.TxnRequest;

/**
 * Implements etcd's {@code KV} service. Every write is one log entry, which the members evaluate when they apply it.
 */
record KvService(Store store, int transactionLimit, Executor readers, ResponseBudget budget) {

    /**
     * A response that is ready to be sent.
     *
     * @param heldBytes the memory of the rows that the response refers to; 0 if the response is small enough to be sent
     *     in one piece
     */
    private record Prepared(Response<?> response, long heldBytes) {}

    /**
     * Reads a range and sends the response. If the response does not fit into the memory budget, it is dropped, and the
     * range is read again when memory is available.
     */
    void range(Call call, RangeRequest request) {
        RangeQuery query = new RangeQuery(request);
        Store.Read read =
                new Store.Read(query.range(), query.revision(), query.rowsToFetch(), !request.getSerializable());
        Executor executor = request.getRangeEnd().isEmpty() ? Runnable::run : readers;
        CompletableFuture<Prepared> result = store.read(call.credentials(), read, executor, found -> {
            Response<?> response = prepare(query.response(found.range(), store.header(found.revision())));
            return new Prepared(
                    response,
                    response.hasItems()
                            ? found.range().rows().stream()
                                    .mapToLong(Rows::heapBytes)
                                    .sum()
                            : 0);
        });
        // This reference is cleared after the read, so that the call does not keep a dropped result in memory.
        AtomicReference<CompletableFuture<?>> pending = new AtomicReference<>(result);
        call.whenEnded(() -> Optional.ofNullable(pending.get()).ifPresent(reading -> reading.cancel(false)));
        call.await(result, prepared -> {
            pending.set(null);
            if (prepared.heldBytes() == 0
                    || budget.holdOrWait(call, prepared.heldBytes(), () -> range(call, request))) {
                call.respond(prepared.response());
            }
        });
    }

    /**
     * Builds the message of a small response, or computes the size of a large one, so that the event loop does not have
     * to.
     */
    private static Response<?> prepare(Response<?> response) {
        Response<?> built = response.builtUpTo(Call.CHUNK_BYTES);
        built.size();
        return built;
    }

    CompletableFuture<PutResponse> put(Credentials client, PutRequest request) {
        return store.write(client, plan -> plan.put(request));
    }

    void delete(Call call, DeleteRangeRequest request) {
        write(call, plan -> plan.delete(request));
    }

    void txn(Call call, TxnRequest request) {
        write(call, plan -> plan.txn(request, transactionLimit));
    }

    /**
     * Executes a write and sends the response. If the database rejects the write as too large, nothing has changed, so
     * the write waits for the memory budget and is retried as a large transaction.
     */
    private <M extends Message> void write(
            Call call, Function<TxnPlan, Function<TxnPlan.Results, Response<M>>> planner) {
        Runnable large = () -> call.awaitWrite(
                store.writeLarge(call.credentials(), plan -> planner.apply(plan).andThen(KvService::prepare), readers),
                call::respond);
        CompletableFuture<Optional<Response<?>>> ordinary = store.write(call.credentials(), planner)
                .thenApply(response -> Optional.<Response<?>>of(prepare(response)))
                .exceptionallyCompose(failure -> EtcdError.isRejection(failure, DatabaseError.LIMIT)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
        call.awaitWrite(ordinary, response -> {
            if (response.isPresent()) {
                if (response.get().hasItems()) {
                    budget.hold(call, response.get().size());
                }
                call.respond(response.get());
            } else if (budget.holdOrWait(call, ResponseBudget.UNKNOWN_BYTES, large)) {
                large.run();
            }
        });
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
