package org.consort.database.machine;

import java.util.Arrays;
import java.util.Comparator;

/** An entry in a node of a {@link RowTree}: the versions of a row, or a subtree. */
abstract sealed class Keyed permits RowVersions, RowTree {

    static final Comparator<byte[]> KEY_ORDER = Arrays::compareUnsigned;

    /** The key of the row, or the first key of the subtree. */
    final byte[] key;

    Keyed(byte[] key) {
        this.key = key;
    }
}
