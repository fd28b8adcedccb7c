package org.consort.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.etcd.proto.KeyValue;

/** Converts between the keys and rows of the database and those of etcd. */
final class Rows {

    /** A range that matches no row. It contains only the empty key, which no row can have. */
    static final KeyRange NONE = KeyRange.only(Key.FIRST);

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final long ROW_BYTES = 172;

    private Rows() {}

    static Key key(ByteString bytes) {
        EtcdError.EMPTY_KEY.throwIf(bytes.isEmpty());
        return Key.of(bytes.toByteArray());
    }

    /** Converts the key and range end of a request to a range. The key must not be empty. */
    static KeyRange range(ByteString key, ByteString end) {
        return range(end.isEmpty() ? key(key) : bound(key), end);
    }

    /**
     * Converts a first key and an etcd range end to a range. If {@code end} is empty, the range contains only the first
     * key. If {@code end} is a single zero byte, the range has no upper bound.
     */
    static KeyRange range(Key from, ByteString end) {
        if (end.isEmpty()) {
            return KeyRange.only(from);
        }
        if (end.equals(ZERO)) {
            return KeyRange.from(from);
        }
        Key to = bound(end);
        return to.compareTo(from) > 0 ? KeyRange.of(from, to) : NONE;
    }

    /**
     * Converts a range bound to a key. A bound may exceed the maximum key length, because a client appends a zero byte
     * to the last key to request the next page.
     */
    private static Key bound(ByteString bytes) {
        if (bytes.size() > Key.LIMIT) {
            Key before = key(bytes.substring(0, Key.LIMIT));
            if (!before.next().equals(before)) {
                return before.next();
            }
        }
        return key(bytes);
    }

    /** Returns the approximate memory that a row takes in the database. */
    static long heapBytes(Row row) {
        return ROW_BYTES + row.key().length() + row.value().remaining();
    }

    static ByteString bytes(Key key) {
        return UnsafeByteOperations.unsafeWrap(key.bytes());
    }

    static KeyValue.Builder withoutValue(Row row) {
        return KeyValue.newBuilder()
                .setKey(bytes(row.key()))
                .setCreateRevision(row.createRevision())
                .setModRevision(row.revision())
                .setVersion(row.version())
                .setLease(row.lease());
    }

    /** Converts a row to etcd's message. The value is not copied, because rows are immutable. */
    static KeyValue keyValue(Row row) {
        return withoutValue(row)
                .setValue(UnsafeByteOperations.unsafeWrap(row.value()))
                .build();
    }
}
