package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LeaseInfo;
import org.consort.database.LockRequest;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.LeaseGrantRequest;
import org.consort.etcd.proto.LeaseLeasesResponse;
import org.consort.etcd.proto.LeaseRequest;
import org.consort.etcd.proto.LeaseResponse;

/** Implements etcd's {@code Lease} service with the leases of the served table. */
record LeaseService(Store store) {

    /** The minimum time to live of a lease. Shorter times are rounded up to this value, as in etcd. */
    private static final long MIN_SECONDS = 2;

    private static final int MAX_CONCURRENT_RENEWALS = 256;

    CompletableFuture<LeaseResponse> grant(Credentials client, LeaseGrantRequest request) {
        EtcdError.LEASE_TOO_LONG.throwIf(request.getTTL() > LockRequest.MAX_DURATION.toSeconds());
        Duration time = Duration.ofSeconds(Math.max(MIN_SECONDS, request.getTTL()));
        // The ID is random, so that a client of an earlier group at the same address cannot accidentally renew another
        // client's lease.
        long id = request.getID() == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : request.getID();
        return asWriter(client, () -> store.database().grantLease(store.table(), id, time))
                .thenApply(granted -> response(id, time.toSeconds()).build());
    }

    CompletableFuture<EmptyResponse> revoke(Credentials client, LeaseRequest request) {
        return store.authorizeLease(client, request.getID())
                .thenCompose(
                        allowed -> store.withTables(() -> store.database().revokeLease(store.table(), request.getID())))
                .thenApply(revision -> store.emptyResponse());
    }

    CompletableFuture<LeaseResponse> timeToLive(Credentials client, LeaseRequest request) {
        return asUser(client, () -> store.database().lease(store.table(), request.getID()))
                .thenApply(found -> {
                    if (found.isEmpty()) {
                        return response(request.getID(), -1).build();
                    }
                    LeaseInfo lease = found.get();
                    LeaseResponse.Builder response = response(
                                    lease.id(), lease.remaining().toSeconds())
                            .setGrantedTTL(seconds(lease.timeToLive()));
                    Access access = store.localUsers().access(client);
                    for (Key key : request.getKeys() ? lease.keys() : List.<Key>of()) {
                        access.checkRead(KeyRange.only(key));
                        response.addKeys(Rows.bytes(key));
                    }
                    return response.build();
                });
    }

    CompletableFuture<LeaseLeasesResponse> list(Credentials client) {
        return asUser(client, () -> store.database().leases(store.table())).thenApply(ids -> {
            LeaseLeasesResponse.Builder response =
                    LeaseLeasesResponse.newBuilder().setHeader(store.header());
            ids.forEach(id -> response.addLeasesBuilder().setID(id));
            return response.build();
        });
    }

    Call.Handler<LeaseRequest> keepAlive(Call call) {
        for (int i = 1; i < MAX_CONCURRENT_RENEWALS; i++) {
            call.requestMore();
        }
        return new KeepAliveStream(call, this);
    }

    /** Renews a lease. If the lease has expired or was revoked, the response reports a time to live of 0. */
    private CompletableFuture<LeaseResponse> renew(Credentials client, long id) {
        return asWriter(client, () -> store.database().renewLease(store.table(), id))
                .exceptionallyCompose(failure -> EtcdError.isRejection(failure, DatabaseError.NO_SUCH_LEASE)
                        ? completedFuture(Duration.ZERO)
                        : failedFuture(failure))
                .thenApply(time -> response(id, seconds(time)).build());
    }

    /**
     * Converts a time to live to whole seconds. It rounds down, so that clients never rely on more time than they have.
     * But a sub-second lease, which a Java program can create, is reported as 1, because 0 would mean that it has
     * expired.
     */
    private static long seconds(Duration time) {
        return time.isZero() ? 0 : Math.max(1, time.toSeconds());
    }

    private <T> CompletableFuture<T> asUser(Credentials client, Supplier<CompletableFuture<T>> request) {
        return store.authorize(client, access -> {}).thenCompose(users -> store.withTables(request));
    }

    private <T> CompletableFuture<T> asWriter(Credentials client, Supplier<CompletableFuture<T>> request) {
        return store.authorize(client, Access::checkWritesAny).thenCompose(users -> store.withTables(request));
    }

    private LeaseResponse.Builder response(long id, long seconds) {
        return LeaseResponse.newBuilder().setHeader(store.header()).setID(id).setTTL(seconds);
    }

    private static final class KeepAliveStream implements Call.Handler<LeaseRequest> {

        private final Call call;
        private final LeaseService leases;
        private int pending;
        private boolean isHalfClosed;

        KeepAliveStream(Call call, LeaseService leases) {
            this.call = call;
            this.leases = leases;
        }

        @Override
        public void onRequest(LeaseRequest request) {
            pending++;
            ScheduledFuture<?> timer = call.loop()
                    .schedule(
                            () -> call.close(EtcdError.TIMEOUT.status()),
                            Routes.TIMEOUT.toMillis(),
                            TimeUnit.MILLISECONDS);
            long id = request.getID();
            leases.store().whenJoined(call, () -> renew(id, timer));
        }

        private void renew(long id, ScheduledFuture<?> timer) {
            call.await(leases.renew(call.credentials(), id), response -> {
                timer.cancel(false);
                pending--;
                call.send(response);
                closeIfDone();
                call.requestMore();
            });
        }

        @Override
        public void onHalfClose() {
            isHalfClosed = true;
            closeIfDone();
        }

        private void closeIfDone() {
            if (isHalfClosed && pending == 0) {
                call.close(Status.OK);
            }
        }
    }
}
