package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.etcd.proto.AcquireRequest;
import org.consort.etcd.proto.CampaignResponse;
import org.consort.etcd.proto.Compare;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.KeyValue;
import org.consort.etcd.proto.LeaderKey;
import org.consort.etcd.proto.LeaderRequest;
import org.consort.etcd.proto.LeaderResponse;
import org.consort.etcd.proto.LeaseGrantRequest;
import org.consort.etcd.proto.LeaseResponse;
import org.consort.etcd.proto.LockResponse;
import org.consort.etcd.proto.ProclaimRequest;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;
import org.consort.etcd.proto.UnlockRequest;

/**
 * Implements etcd's {@code Lock} and {@code Election} services. A candidate creates the key {@code NAME/LEASE}, and the
 * oldest key with the prefix {@code NAME/} wins. etcd's client libraries use the same keys, so they can compete with
 * the callers of these services.
 */
record ElectionService(Store store, LeaseService leases, Executor readers) {

    /** The time to live of the lease that is granted to a caller that does not specify a lease. */
    private static final long DEFAULT_SECONDS = 60;

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final Comparator<Row> BY_AGE = Comparator.comparingLong(Row::createRevision);

    void lock(Call call, AcquireRequest request) {
        acquire(
                call,
                request,
                (header, owner) -> LockResponse.newBuilder()
                        .setHeader(header)
                        .setKey(owner.getKey())
                        .build());
    }

    void campaign(Call call, AcquireRequest request) {
        acquire(
                call,
                request,
                (header, leader) -> CampaignResponse.newBuilder()
                        .setHeader(header)
                        .setLeader(leader)
                        .build());
    }

    CompletableFuture<EmptyResponse> unlock(Credentials client, UnlockRequest request) {
        return store.write(
                        client,
                        plan -> plan.delete(DeleteRangeRequest.newBuilder()
                                .setKey(request.getKey())
                                .build()))
                .thenApply(deleted -> empty(deleted.head().getHeader()));
    }

    CompletableFuture<EmptyResponse> proclaim(Credentials client, ProclaimRequest request) {
        LeaderKey leader = leaderOf(request);
        return ifStillCandidate(client, leader, put(leader, request.getValue())).thenApply(done -> {
            if (!done.getSucceeded()) {
                throw failure("election: not leader");
            }
            return empty(done.getHeader());
        });
    }

    CompletableFuture<EmptyResponse> resign(Credentials client, ProclaimRequest request) {
        LeaderKey leader = leaderOf(request);
        return ifStillCandidate(client, leader, delete(leader.getKey())).thenApply(done -> empty(done.getHeader()));
    }

    CompletableFuture<LeaderResponse> leader(Credentials client, LeaderRequest request) {
        return candidates(client, request.getName(), 0)
                .thenApply(found -> response(
                        found.range().rows().stream().min(BY_AGE).orElseThrow(() -> failure("election: no leader")),
                        found.revision()));
    }

    void observe(Call call, LeaderRequest request) {
        observe(new Waiter(call, store), request.getName(), 0, 0);
    }

    /**
     * Sends the leader at the given revision to the client, and repeats this after the next change to the candidates.
     *
     * @param reported the revision of the leader key that was last sent to the client
     */
    private void observe(Waiter waiter, ByteString name, long revision, long reported) {
        Call call = waiter.call();
        CompletableFuture<Store.Found> read = candidates(call.credentials(), name, revision);
        call.await(read, found -> {
            long at = revision == 0 ? found.revision() : revision;
            Optional<Row> leader = found.range().rows().stream().min(BY_AGE);
            leader.filter(row -> row.revision() != reported).ifPresent(row -> call.send(response(row, at)));
            long last = leader.map(Row::revision).orElse(reported);
            call.whenReady(() -> waiter.awaitChange(prefix(name), at, changed -> observe(waiter, name, changed, last)));
        });
    }

    private void acquire(Call call, AcquireRequest request, BiFunction<ResponseHeader, LeaderKey, Message> response) {
        Credentials client = call.credentials();
        CompletableFuture<Long> lease = request.getLease() != 0
                ? completedFuture(request.getLease())
                : leases.grant(
                                client,
                                LeaseGrantRequest.newBuilder()
                                        .setTTL(DEFAULT_SECONDS)
                                        .build())
                        .thenApply(LeaseResponse::getID);
        CompletableFuture<KeyValue> enqueued = lease.thenCompose(id -> enqueue(client, request, id));
        Waiter waiter = new Waiter(call, store);
        AtomicBoolean hasWon = new AtomicBoolean();
        call.whenEnded(() -> {
            // Delete the key of a candidate that has not won. If the deletion fails too, the key expires with its
            // lease, as in etcd.
            enqueued.thenAccept(key -> {
                // A key that existed before this call may belong to another call that holds the lock, so keep it unless
                // this call had to wait.
                if (!hasWon.get() && (key.getVersion() == 1 || waiter.hasWaited())) {
                    deleteIfUnchanged(client, key);
                }
            });
        });
        call.awaitWrite(
                enqueued.thenApply(key -> leaderKey(request, key)),
                candidate -> awaitTurn(waiter, candidate, header -> {
                    hasWon.set(true);
                    call.send(response.apply(header, candidate));
                    call.close(Status.OK);
                }));
    }

    private static LeaderKey leaderKey(AcquireRequest request, KeyValue key) {
        return LeaderKey.newBuilder()
                .setName(request.getName())
                .setKey(key.getKey())
                .setLease(key.getLease())
                .setRev(key.getCreateRevision())
                .build();
    }

    /**
     * Deletes a candidate's key unless it has been modified, which means that a later call with the same lease has
     * taken it over.
     */
    private CompletableFuture<TxnResponse> deleteIfUnchanged(Credentials client, KeyValue key) {
        return runIf(
                client,
                Compare.newBuilder()
                        .setKey(key.getKey())
                        .setTarget(Compare.Target.MOD)
                        .setModRevision(key.getModRevision()),
                delete(key.getKey()));
    }

    /** Creates the candidate's key. If the key already exists, it keeps its place in the queue. */
    private CompletableFuture<KeyValue> enqueue(Credentials client, AcquireRequest request, long lease) {
        String hex = Long.toString(lease, 16);
        LeaderKey candidate = LeaderKey.newBuilder()
                .setName(request.getName())
                .setLease(lease)
                .setKey(request.getName().concat(SLASH).concat(ByteString.copyFromUtf8(hex)))
                .build();
        TxnRequest putAndGet = TxnRequest.newBuilder()
                .addSuccess(put(candidate, request.getValue()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(candidate.getKey())))
                .build();
        return store.write(
                        client, plan -> plan.txn(putAndGet, Integer.MAX_VALUE).andThen(Response::message))
                .thenApply(done -> done.getResponses(1).getResponseRange().getKvs(0));
    }

    /**
     * Waits until no older candidate is left. Each waiter watches only its immediate predecessor, so releasing the lock
     * wakes only one waiter.
     */
    private void awaitTurn(Waiter waiter, LeaderKey candidate, Consumer<ResponseHeader> won) {
        Key own = Rows.key(candidate.getKey());
        waiter.call().await(candidates(waiter.call().credentials(), candidate.getName(), 0), found -> {
            List<Row> rows = found.range().rows();
            if (rows.stream().noneMatch(row -> row.key().equals(own) && row.createRevision() == candidate.getRev())) {
                throw failure("mutex: session is expired");
            }
            rows.stream()
                    .filter(row -> row.createRevision() < candidate.getRev())
                    .max(BY_AGE)
                    .ifPresentOrElse(
                            older -> waiter.awaitChange(
                                    KeyRange.only(older.key()),
                                    found.revision(),
                                    changed -> awaitTurn(waiter, candidate, won)),
                            () -> won.accept(store.header(found.revision())));
        });
    }

    private CompletableFuture<Store.Found> candidates(Credentials client, ByteString name, long revision) {
        return store.read(
                client,
                new Store.Read(prefix(name), revision, Integer.MAX_VALUE, revision == 0),
                readers,
                found -> found);
    }

    private static RequestOp.Builder delete(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
    }

    private CompletableFuture<TxnResponse> ifStillCandidate(
            Credentials client, LeaderKey candidate, RequestOp.Builder operation) {
        Compare.Builder isSame = Compare.newBuilder()
                .setKey(candidate.getKey())
                .setTarget(Compare.Target.CREATE)
                .setCreateRevision(candidate.getRev());
        return runIf(client, isSame, operation);
    }

    private CompletableFuture<TxnResponse> runIf(
            Credentials client, Compare.Builder condition, RequestOp.Builder operation) {
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(condition)
                .addSuccess(operation)
                .build();
        return store.write(client, plan -> plan.txn(request, Integer.MAX_VALUE).andThen(Response::message));
    }

    private static RequestOp.Builder put(LeaderKey candidate, ByteString value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(candidate.getKey())
                        .setValue(value)
                        .setLease(candidate.getLease()));
    }

    private static KeyRange prefix(ByteString name) {
        return KeyRange.prefix(Rows.key(name.concat(SLASH)));
    }

    private static LeaderKey leaderOf(ProclaimRequest request) {
        if (!request.hasLeader()) {
            throw failure("\"leader\" field must be provided");
        }
        return request.getLeader();
    }

    private LeaderResponse response(Row leader, long revision) {
        return LeaderResponse.newBuilder()
                .setHeader(store.header(revision))
                .setKv(Rows.keyValue(leader))
                .build();
    }

    private static EmptyResponse empty(ResponseHeader header) {
        return EmptyResponse.newBuilder().setHeader(header).build();
    }

    /**
     * Returns an error with the code UNKNOWN, because etcd defines no error codes for the lock and election services.
     */
    private static StatusRuntimeException failure(String text) {
        return Status.UNKNOWN.withDescription(text).asRuntimeException();
    }
}
