package org.consort.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.KeyRange;
import org.consort.etcd.proto.SnapshotResponse;

/** Sends a backup of the group, as fast as the client reads it. The group's worker thread writes to this stream. */
final class SnapshotStream extends OutputStream {
    private static final long STALL_SECONDS = 60;

    private final Call call;
    private final Store store;

    /** Receives one permit for each response that is sent, and one when the call ends. */
    private final Semaphore sent = new Semaphore(0);

    private volatile boolean isEnded;

    private SnapshotStream(Call call, Store store) {
        this.call = call;
        this.store = store;
        call.whenEnded(() -> {
            isEnded = true;
            sent.release();
        });
    }

    /** Implements {@code Maintenance/Snapshot}. Must be called on the event loop. */
    static void send(Call call, Store store) {
        call.await(store.currentUsers(), users -> {
            Access access = users.access(call.credentials());
            access.checkRoot();
            SnapshotStream out = new SnapshotStream(call, store);
            call.await(
                    Outcome.of(
                            store.isOperator(access) ? store.group().admin().backup(out) : backUpOwnTable(store, out)),
                    outcome -> call.close(
                            outcome instanceof Outcome.Failure<?> failure
                                    ? Status.FAILED_PRECONDITION.withDescription("consort: " + failure.detail())
                                    : Status.OK));
        });
    }

    /**
     * Backs up only the served table, with its users and member URLs, because etcd's root user has no rights to other
     * tables.
     */
    private static CompletableFuture<Receipt> backUpOwnTable(Store store, OutputStream out) {
        checkNoOtherTable(store);
        return store.group()
                .admin()
                .backup(out, "database", Set.of(store.table(), Store.AUTH + "/" + store.table(), Store.MEMBERS));
    }

    /**
     * Rejects the backup if the group has data that does not belong to the served table, because restoring the backup
     * would lose that data.
     */
    private static void checkNoOtherTable(Store store) {
        List<String> own = List.of(store.table(), Store.AUTH, Store.MEMBERS);
        boolean hasOtherRows = store.database().tables().entrySet().stream()
                .anyMatch(table ->
                        !own.contains(table.getKey()) && table.getValue().bytes() > 0);
        try (DatabaseSnapshot now = store.database().snapshot()) {
            if (hasOtherRows
                    || now.scan(Store.AUTH, KeyRange.all(), 2).stream()
                            .anyMatch(row -> !row.key().equals(store.authKey()))) {
                throw EtcdError.own(
                        Status.PERMISSION_DENIED,
                        "a backup would lack the group's other tables: use an operator's token, or run 'consort backup' on a node");
            }
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        // Check the permission again, because authentication may have been enabled between the first check and the
        // capture of the state.
        store.localUsers().access(call.credentials()).checkRoot();
        SnapshotResponse response = SnapshotResponse.newBuilder()
                .setBlob(ByteString.copyFrom(bytes, offset, length))
                .build();
        call.loop()
                .execute(() -> call.whenReady(() -> {
                    call.send(response);
                    sent.release();
                }));
        try {
            if (isEnded || !sent.tryAcquire(STALL_SECONDS, TimeUnit.SECONDS)) {
                isEnded = true;
                throw new IOException("the client has gone, or has read nothing for " + STALL_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", e);
        }
    }
}
