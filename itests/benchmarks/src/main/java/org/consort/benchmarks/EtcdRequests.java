package org.consort.benchmarks;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds requests of etcd's gRPC API. Only a few kinds are needed, so they are built field by field instead of with
 * generated code.
 */
public final class EtcdRequests {

    // Field numbers of a put and of a range request. A comparison has its key in another field.
    private static final int KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int PUT_LEASE = 3;
    private static final int RANGE_END = 2;
    private static final int RANGE_LIMIT = 3;
    private static final int RANGE_SORT_ORDER = 5;
    private static final int RANGE_SORT_TARGET = 6;
    private static final int RANGE_FROM_THIS_SERVER = 7;
    // Field numbers of a transaction, of its steps and of its comparisons.
    private static final int TRANSACTION_COMPARE = 1;
    private static final int TRANSACTION_SUCCESS = 2;
    private static final int STEP_PUT = 2;
    private static final int COMPARE_RESULT = 1;
    private static final int COMPARE_TARGET = 2;
    private static final int COMPARE_KEY = 3;
    private static final int COMPARE_REVISION = 6;
    // Field numbers of the requests for leases and watches.
    private static final int GRANT_SECONDS = 1;
    private static final int GRANT_ID = 2;
    private static final int LEASE_ID = 1;
    private static final int WATCH_CREATE = 1;
    // Values of enumerations.
    private static final int ASCENDING = 1;
    private static final int BY_CREATION = 2;
    private static final int GREATER = 1;
    private static final int LAST_MODIFICATION = 2;

    private EtcdRequests() {}

    public static UnknownFieldSet put(String key, byte[] value) {
        return message(key(key), bytes(PUT_VALUE, ByteString.copyFrom(value)));
    }

    public static UnknownFieldSet withLease(UnknownFieldSet put, long lease) {
        return message(put, number(PUT_LEASE, lease));
    }

    /** Returns the range request for one key. */
    public static UnknownFieldSet key(String key) {
        return bytes(KEY, ByteString.copyFromUtf8(key));
    }

    /** Returns the range request for all keys with this prefix, which must end with a slash. */
    public static UnknownFieldSet prefix(String prefix) {
        return message(key(prefix), bytes(RANGE_END, ByteString.copyFromUtf8(endOf(prefix))));
    }

    /** Returns the first key after all keys with this prefix, which must end with a slash. */
    public static String endOf(String prefix) {
        return prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
    }

    public static UnknownFieldSet limited(UnknownFieldSet range, int keys) {
        return message(range, number(RANGE_LIMIT, keys));
    }

    public static UnknownFieldSet oldestFirst(UnknownFieldSet range) {
        return message(range, number(RANGE_SORT_ORDER, ASCENDING), number(RANGE_SORT_TARGET, BY_CREATION));
    }

    /** Returns a range request that a server answers from its own copy. */
    static UnknownFieldSet fromThisServer(UnknownFieldSet range) {
        return message(range, number(RANGE_FROM_THIS_SERVER, 1));
    }

    public static UnknownFieldSet transaction(List<UnknownFieldSet> puts) {
        return message(puts.stream()
                .map(put -> nested(TRANSACTION_SUCCESS, nested(STEP_PUT, put)))
                .toArray(UnknownFieldSet[]::new));
    }

    /** Returns a transaction whose steps are executed only if the key exists. */
    public static UnknownFieldSet ifExists(String key, UnknownFieldSet transaction) {
        UnknownFieldSet comparison = message(
                number(COMPARE_RESULT, GREATER),
                number(COMPARE_TARGET, LAST_MODIFICATION),
                bytes(COMPARE_KEY, ByteString.copyFromUtf8(key)),
                number(COMPARE_REVISION, 0));
        return message(nested(TRANSACTION_COMPARE, comparison), transaction);
    }

    public static UnknownFieldSet grant(long lease, long seconds) {
        return message(number(GRANT_SECONDS, seconds), number(GRANT_ID, lease));
    }

    /** Returns the request that renews or revokes a lease, depending on the method that it is sent to. */
    public static UnknownFieldSet lease(long lease) {
        return number(LEASE_ID, lease);
    }

    public static UnknownFieldSet watch(String key) {
        return nested(WATCH_CREATE, key(key));
    }

    private static UnknownFieldSet message(UnknownFieldSet... fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        Stream.of(fields).forEach(message::mergeFrom);
        return message.build();
    }

    private static UnknownFieldSet nested(int field, UnknownFieldSet message) {
        return bytes(field, message.toByteString());
    }

    private static UnknownFieldSet bytes(int field, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(field, value)
                .build();
    }

    private static UnknownFieldSet number(int field, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        field,
                        UnknownFieldSet.Field.newBuilder().addVarint(value).build())
                .build();
    }
}
