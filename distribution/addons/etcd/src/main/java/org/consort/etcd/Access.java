package org.consort.etcd;

import java.util.List;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.spi.access.Role;

/**
 * The permissions of a client.
 *
 * @param user the name of the client's etcd user; empty if the client is not an etcd user
 * @param readable the ranges that the client may read, sorted by their first key; {@code writable} is sorted in the
 *     same way
 */
record Access(String user, boolean isRoot, List<KeyRange> readable, List<KeyRange> writable) {

    static final Access ROOT = new Access("", true, List.of(), List.of());

    /** Returns the permissions that a role from Consort's token file grants. */
    static Access of(Role role) {
        List<KeyRange> keys = role.includes(Role.WRITE) ? List.of(KeyRange.all()) : List.of();
        return new Access("", role.includes(Role.OPERATE), keys, keys);
    }

    void checkRoot() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot);
    }

    /** Checks that the client may read or write at least one key. */
    void checkAny() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && readable.isEmpty() && writable.isEmpty());
    }

    /**
     * Checks that the client may write at least one key. Lease requests require this, because a read-only client has no
     * use for leases and could revoke the leases of other clients.
     */
    void checkWritesAny() {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && writable.isEmpty());
    }

    void checkRead(KeyRange range) {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && !covers(readable, range));
    }

    void checkWrite(KeyRange range) {
        EtcdError.PERMISSION_DENIED.throwIf(!isRoot && !covers(writable, range));
    }

    /**
     * Returns true if the granted ranges contain the whole wanted range. Several adjacent or overlapping ranges may
     * cover it together.
     */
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
