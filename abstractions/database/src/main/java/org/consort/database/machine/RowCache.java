package org.consort.database.machine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the rows that were looked up last, by hash. A row that is written often is found with a few memory accesses,
 * while the sorted map needs as many for each of its levels. Group's thread.
 */
final class RowCache {

    private static final int SLOTS = 1 << 16;

    /** The size until this many rows were added. Many groups hardly use their database. */
    private static final int FIRST_SLOTS = 1 << 8;

    /** A row may be in any slot of its set. With one slot, a third of 25,000 rows would evict each other. */
    private static final int WAYS = 8;

    /** The key of a deleted row stays here, outside the memory budget. */
    private static final int KEY_LIMIT_BYTES = 128;

    private @Nullable RowVersions[] slots = new RowVersions[FIRST_SLOTS];

    /** The upper half of each slot's hash, so that a search need not load the other rows of the set. */
    private short[] tags = new short[FIRST_SLOTS];

    private long added;

    /** The versions of a key's row; null if the table has none. */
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
            // The oldest row of the set leaves it.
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
