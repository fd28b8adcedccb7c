package org.consort.etcd;

import com.google.protobuf.Message;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.etcd.proto.TxnRequest;

/** Limits the number of calls in progress, and the memory of their requests. Event loop. */
final class CallLimit {

    /** Small requests always pass, because they renew the leases. The number of calls limits their memory. */
    private static final int SMALL_REQUEST_BYTES = 256;

    /** An operation of a transaction may have five bytes on the wire, but it becomes several objects. */
    private static final int OPERATION_BYTES = 256;

    private final int callsLimit;
    private final long bytesLimit;
    private final Function<Credentials, EtcdError> refusal;
    private int calls;
    private long bytes;

    /** @param refusal the error for a client that exceeds a limit */
    CallLimit(int callsLimit, long bytesLimit, Function<Credentials, EtcdError> refusal) {
        this.refusal = refusal;
        this.callsLimit = callsLimit;
        this.bytesLimit = bytesLimit;
    }

    /** Counts a call until it ends. Throws etcd's error if there are too many. */
    Entry admit(Call call) {
        if (calls >= callsLimit) {
            throw refusal.apply(call.credentials()).exception();
        }
        Entry entry = new Entry(call.credentials());
        calls++;
        call.whenEnded(() -> {
            calls--;
            bytes -= entry.size;
        });
        return entry;
    }

    /** One call. */
    final class Entry {

        private final Credentials client;
        private long size;

        private Entry(Credentials client) {
            this.client = client;
        }

        /** Counts a request until the call gets its next one, or ends. Throws etcd's error if there is no room for it. */
        void hold(Message request) {
            bytes -= size;
            size = request.getSerializedSize();
            if (request instanceof TxnRequest transaction) {
                size += OPERATION_BYTES * operations(transaction);
            }
            bytes += size;
            if (bytes > bytesLimit && size > SMALL_REQUEST_BYTES) {
                throw refusal.apply(client).exception();
            }
        }
    }

    private static long operations(TxnRequest transaction) {
        return transaction.getCompareCount()
                + Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                        .mapToLong(each -> 1 + (each.hasRequestTxn() ? operations(each.getRequestTxn()) : 0))
                        .sum();
    }
}
