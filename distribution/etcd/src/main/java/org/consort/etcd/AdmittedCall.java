package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.stream.Stream;
import org.consort.etcd.proto.TxnRequest;

/** Checks the requests of one call against the limits, and passes them to the call's handler. Event loop. */
final class AdmittedCall<Q extends Message> implements Call.Handler<Q> {

    /** A login, and any other request that needs no permissions, is far smaller. */
    static final int ANONYMOUS_REQUEST_BYTES = 8 << 10;

    private final Call call;
    private final Store store;
    private final boolean lacksPermissions;
    private final CallLimit.Entry entry;
    private final Call.Handler<Q> handler;
    private boolean isAuthorizing;
    private boolean isHalfClosed;

    AdmittedCall(Call call, Store store, boolean lacksPermissions, CallLimit.Entry entry, Call.Handler<Q> handler) {
        this.call = call;
        this.store = store;
        this.lacksPermissions = lacksPermissions;
        this.entry = entry;
        this.handler = handler;
    }

    /**
     * Runs the task that parses some bytes of the client, now or later. Parsing a large request can take the event loop a second, so the call fails
     * instead if the client has no permissions. This member's replica may lag, so that takes a linearizable read.
     */
    void parse(int bytes, Runnable parser) {
        if (!lacksPermissions || bytes <= ANONYMOUS_REQUEST_BYTES) {
            parser.run();
            return;
        }
        entry.hold(bytes, 0);
        isAuthorizing = true;
        call.await(store.authorize(call.credentials(), Access::checkAny), users -> {
            isAuthorizing = false;
            parser.run();
            if (isHalfClosed) {
                call.run(handler::onHalfClose);
            }
        });
    }

    @Override
    public void onRequest(Q request) {
        entry.hold(request.getSerializedSize(), request instanceof TxnRequest txn ? operations(txn) : 0);
        handler.onRequest(request);
    }

    @Override
    public void onHalfClose() {
        isHalfClosed = true;
        if (!isAuthorizing) {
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
