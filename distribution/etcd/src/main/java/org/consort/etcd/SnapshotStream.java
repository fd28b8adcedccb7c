package org.consort.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consort.Outcome;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.KeyRange;
import org.consort.etcd.proto.SnapshotResponse;

/** Sends a backup of the group, as fast as the client reads it. The group's worker thread writes to this stream. */
final class SnapshotStream extends OutputStream {
    private static final long STALL_SECONDS = 60;

    private final Call call;

    /** Gets a permit for each response that is sent, and one when the call ends. */
    private final Semaphore sent = new Semaphore(0);

    private volatile boolean isEnded;

    private SnapshotStream(Call call) {
        this.call = call;
        call.whenEnded(() -> {
            isEnded = true;
            sent.release();
        });
    }

    /** Implements {@code Maintenance/Snapshot}. Event loop. */
    static void send(Call call, Store store) {
        call.await(store.currentUsers(), users -> {
            Access access = users.access(call.credentials());
            access.checkRoot();
            if (!store.isOperator(access)) {
                checkNoOtherTable(store);
            }
            call.await(
                    Outcome.of(store.group().backup(new SnapshotStream(call))),
                    outcome -> call.close(
                            outcome instanceof Outcome.Failure<?> failure
                                    ? Status.FAILED_PRECONDITION.withDescription("consort: " + failure.detail())
                                    : Status.OK));
        });
    }

    /** etcd's root has rights only to the table that is served. */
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
                        "a backup would contain the group's other tables: use an operator's token, or run 'consort backup' on a node");
            }
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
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
