package org.consort.database.machine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A hash-based cache of the most recently looked-up rows. It finds a frequently written row with a few memory accesses,
 * whereas the table's tree needs that many for each of its levels. Accessed only on the group's thread.
 */
final class RowCache {

    private static final int SLOTS = 1 << 16;

    /**
     * The initial number of slots. The cache grows to full size only after this many rows were added, because many
     * groups hardly use their database.
     */
    private static final int FIRST_SLOTS = 1 << 8;

    /**
     * The number of slots in each set of this set-associative cache. With only one slot per set, a third of 25,000 rows
     * would evict each other.
     */
    private static final int WAYS = 8;

    /**
     * The maximum length of a cached key. The key of a deleted row stays in the cache, where the memory budget does not
     * count it.
     */
    private static final int KEY_LIMIT_BYTES = 128;

    private @Nullable RowVersions[] slots = new RowVersions[FIRST_SLOTS];

    /** The upper half of each slot's hash, so that a search need not load the other rows of the set. */
    private short[] tags = new short[FIRST_SLOTS];

    private long added;

    /** Returns the versions of the row with this key, or null if the table has none. */
    @Nullable
    RowVersions find(Table table, byte[] key) {
        int hash = table.hash ^ TableDirectory.hash(key);
        int first = hash & slots.length - WAYS;
        short tag = (short) (hash >>> Short.SIZE);
        for (int slot = first; slot < first + WAYS; slot++) {
            RowVersions cached = tags[slot] == tag ? slots[slot] : null;
            if (cached != null && cached.isAt(table, key)) {
                return cached;
            }
        }
        RowVersions versions = table.versions(key);
        if (versions != null && key.length <= KEY_LIMIT_BYTES) {
            // Insert the row at the front of its set, evicting the oldest row.
            System.arraycopy(slots, first, slots, first + 1, WAYS - 1);
            System.arraycopy(tags, first, tags, first + 1, WAYS - 1);
            slots[first] = versions;
            tags[first] = tag;
            if (++added == FIRST_SLOTS) {
                slots = new RowVersions[SLOTS];
                tags = new short[SLOTS];
            }
        }
        return versions;
    }

    /** Empties the cache, because a table was dropped. */
    void clear() {
        Arrays.fill(slots, null);
    }
}
