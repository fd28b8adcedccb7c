package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.Objects;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.etcd.proto.TxnRequest;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of one call against the limits, and passes them to the call's handler. Runs on the event loop.
 */
final class AdmittedCall<Q extends Message> implements Call.Handler<Q> {

    /**
     * The largest request that is parsed without a permission check. A login, or any other request that needs no
     * permissions, is far smaller.
     */
    static final int ANONYMOUS_REQUEST_BYTES = 8 << 10;

    private final Call call;
    private final Store store;
    private final CallLimit.Entry entry;
    private final Route<Q> route;
    private final Call.Handler<Q> handler;

    /**
     * The task that parses the request that is waiting for the node to join or for its permission check; null if no
     * request is waiting. It is cleared when the call ends, so that a check that outlasts the call does not keep the
     * request in memory.
     */
    private @Nullable Runnable deferred;

    private boolean isHalfClosed;

    AdmittedCall(Call call, Store store, CallLimit.Entry entry, Route<Q> route) {
        this.call = call;
        this.store = store;
        this.entry = entry;
        this.route = route;
        this.handler = route.handlers().apply(call);
        call.whenEnded(() -> deferred = null);
    }

    /**
     * Runs the task that parses a request of the given size, either immediately or after a permission check. Parsing a
     * large request can block the event loop for a second, so the call fails without parsing it if the client has no
     * permissions. This member's replica may lag, so the client is rejected only after a linearizable read of the
     * users.
     */
    void parse(int bytes, Runnable parser) {
        // Only one request per call may be deferred. The call limit counts one request per call, but a stream of lease
        // renewals accepts many at a time.
        EtcdError.TOO_MANY_REQUESTS.throwIf(deferred != null);
        // Requests of a stream need not wait here for the node to join, because the stream's handler waits for that.
        if ((route.streams() || !store.isJoining()) && (isCheap(bytes) || hasPermissions())) {
            parser.run();
            return;
        }
        entry.hold(bytes, 0);
        deferred = parser;
        store.whenJoined(call, isCheap(bytes) ? this::parseDeferred : this::authorizeDeferred);
    }

    private void authorizeDeferred() {
        call.await(store.currentUsers(), users -> {
            users.access(call.credentials()).checkAny();
            parseDeferred();
        });
    }

    /**
     * Returns true if the request is cheap to parse. A transaction never counts as cheap, because even a small one may
     * have thousands of operations.
     */
    private boolean isCheap(int bytes) {
        return bytes <= ANONYMOUS_REQUEST_BYTES && !(route.prototype() instanceof TxnRequest);
    }

    /**
     * Returns true if the local replica shows that the client has permissions. Returns false while the node is joining,
     * because its replica may not have the users yet.
     */
    private boolean hasPermissions() {
        return store.group().state() != Group.State.JOINING && !store.lacksPermissions(call.credentials());
    }

    private void parseDeferred() {
        Runnable parser = Objects.requireNonNull(deferred);
        deferred = null;
        parser.run();
        if (isHalfClosed) {
            call.run(handler::onHalfClose);
        }
    }

    @Override
    public void onRequest(Q request) {
        entry.hold(request.getSerializedSize(), request instanceof TxnRequest txn ? operations(txn) : 0);
        handler.onRequest(request);
    }

    @Override
    public void onHalfClose() {
        isHalfClosed = true;
        if (deferred == null) {
            handler.onHalfClose();
        }
    }

    private static long operations(TxnRequest transaction) {
        return transaction.getCompareCount()
                + Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                        .mapToLong(each -> 1 + (each.hasRequestTxn() ? operations(each.getRequestTxn()) : 0))
                        .sum();
    }
}
