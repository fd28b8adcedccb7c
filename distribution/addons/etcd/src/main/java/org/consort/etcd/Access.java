package org.consort.etcd;

import java.util.List;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.spi.access.Role;

/**
 * What a client may do.
 *
 * @param user the name of its etcd user; empty if it is none of them
 * @param readable sorted by the start of the ranges, and so is {@code writable}
 */
record Access(String user, boolean isRoot, List<KeyRange> readable, List<KeyRange> writable) {

    static final Access ROOT = new Access("", true, List.of(), List.of());

    /** What a role of Consort's token file allows. */
    static Access of(Role role) {
        List<KeyRange> keys = role.includes(Role.WRITE) ? List.of(KeyRange.all()) : List.of();
        return new Access("", role.includes(Role.OPERATE), keys, keys);
    }

    void checkRoot() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot);
    }

    /** Checks that the client may read or write some key. */
    void checkAny() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && readable.isEmpty() && writable.isEmpty());
    }

    /** Leases are of no use to a client that may write no key, and it could end those of others. */
    void checkWritesAny() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && writable.isEmpty());
    }

    void checkRead(KeyRange range) {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && !covers(readable, range));
    }

    void checkWrite(KeyRange range) {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && !covers(writable, range));
    }

    /** Several adjacent or overlapping ranges may cover it together. */
    private static boolean covers(List<KeyRange> granted, KeyRange wanted) {
        Key next = wanted.from();
        for (KeyRange range : granted) {
            if (range.contains(next)) {
                if (range.to().isEmpty()
                        || wanted.to().isPresent()
                                && wanted.to().get().compareTo(range.to().get()) <= 0) {
                    return true;
                }
                next = range.to().get();
            }
        }
        return false;
    }
}
