package org.consort.etcd;

import com.google.protobuf.Message;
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
    private int calls;
    private long bytes;

    CallLimit(int callsLimit, long bytesLimit) {
        this.callsLimit = callsLimit;
        this.bytesLimit = bytesLimit;
    }

    /** Counts a call until it ends. Throws etcd's error if there are too many. */
    Entry admit(Call call) {
        EtcdError.TOO_MANY_REQUESTS.throwIf(calls >= callsLimit);
        Entry entry = new Entry();
        calls++;
        call.whenEnded(() -> {
            calls--;
            bytes -= entry.size;
        });
        return entry;
    }

    /** One call. */
    final class Entry {

        private long size;

        /** Counts a request until the call gets its next one, or ends. Throws etcd's error if there is no room for it. */
        void hold(Message request) {
            bytes -= size;
            size = request.getSerializedSize();
            if (request instanceof TxnRequest transaction) {
                size += OPERATION_BYTES * operations(transaction);
            }
            bytes += size;
            EtcdError.TOO_MANY_REQUESTS.throwIf(bytes > bytesLimit && size > SMALL_REQUEST_BYTES);
        }
    }

    private static long operations(TxnRequest transaction) {
        return transaction.getCompareCount()
                + Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                        .mapToLong(each -> 1 + (each.hasRequestTxn() ? operations(each.getRequestTxn()) : 0))
                        .sum();
    }
}
