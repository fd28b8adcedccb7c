package org.consort.database.machine;

import java.util.Arrays;
import java.util.Optional;
import org.consort.Receipt;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Encodes keys, ranges and lock handles in entries, responses and snapshots. A key begins with its length in 2 bytes.
 */
final class Fields {

    private Fields() {}

    static ByteWriter putKey(ByteWriter out, Key key) {
        key.putInto(out.putShort(key.length()).room(key.length()));
        return out;
    }

    static ByteWriter putKey(ByteWriter out, byte[] key) {
        return out.putShort(key.length).putRaw(key);
    }

    static byte[] key(ByteReader in, int minBytes) {
        return in.getRaw(keyLength(in, minBytes));
    }

    static int keyLength(ByteReader in, int minBytes) {
        int length = in.getShort();
        if (length < minBytes || length > Key.LIMIT) {
            throw new MalformedException("a key of " + length + " bytes");
        }
        return length;
    }

    static ByteWriter putRange(ByteWriter out, KeyRange range) {
        putKey(out, range.from());
        return putKey(out, range.to().orElse(Key.FIRST));
    }

    /** Reads the end of a key range. Returns empty if the range is unbounded, which is encoded as an empty key. */
    static Optional<byte[]> rangeEnd(ByteReader in) {
        byte[] key = key(in, 0);
        return key.length == 0 ? Optional.empty() : Optional.of(key);
    }

    /**
     * Reads the end of a key range, and checks that it is greater than {@code from}. Returns empty if the range is
     * unbounded.
     */
    static Optional<byte[]> rangeEnd(ByteReader in, byte[] from) {
        Optional<byte[]> to = rangeEnd(in);
        in.check(to.isEmpty() || Arrays.compareUnsigned(from, to.get()) < 0, "a range that ends before it begins");
        return to;
    }

    static ByteWriter putGrant(ByteWriter out, LockHandle grant) {
        return out.putLong(grant.lock())
                .putLong(grant.token().epoch())
                .putLong(grant.token().index());
    }

    static LockHandle grant(ByteReader in) {
        long lock = in.getLong();
        return new LockHandle(lock, new Receipt(in.getLong(), in.getLong()));
    }
}
