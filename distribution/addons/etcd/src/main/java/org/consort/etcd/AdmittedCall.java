package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.Objects;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.etcd.proto.TxnRequest;
import org.jspecify.annotations.Nullable;

/** Checks the requests of one call against the limits, and passes them to the call's handler. Event loop. */
final class AdmittedCall<Q extends Message> implements Call.Handler<Q> {

    /** A login, and any other request that needs no permissions, is far smaller. */
    static final int ANONYMOUS_REQUEST_BYTES = 8 << 10;

    private final Call call;
    private final Store store;
    private final CallLimit.Entry entry;
    private final Route<Q> route;
    private final Call.Handler<Q> handler;

    /**
     * Has the request that waits for the node to join, or for the check of its permissions. The check may outlast the
     * call, but the request must not.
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
     * Runs the task that parses some bytes of the client, now or later. Parsing a large request can take the event loop
     * a second, so the call fails instead if the client has no permissions. This member's replica may lag, so that
     * takes a linearizable read.
     */
    void parse(int bytes, Runnable parser) {
        // The limit counts one request of each call, but a stream of renewals accepts many at a time.
        EtcdError.TOO_MANY_REQUESTS.throwIf(deferred != null);
        // The handler of a stream waits by itself.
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

    /** Even a small transaction may have thousands of operations. */
    private boolean isCheap(int bytes) {
        return bytes <= ANONYMOUS_REQUEST_BYTES && !(route.prototype() instanceof TxnRequest);
    }

    /** The replica of a node that is joining may lack the users. */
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
