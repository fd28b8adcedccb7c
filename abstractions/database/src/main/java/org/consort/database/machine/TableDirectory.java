package org.consort.database.machine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.consort.database.DatabaseError;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * The tables of the database, by name. Code that applies log entries looks up a table by the bytes of its name, which
 * avoids creating a string. Other threads look up tables by string.
 */
final class TableDirectory {

    private static final int SLOTS_PER_TABLE = 4;

    private @Nullable Table[] slots = new Table[16];
    private final Map<String, Table> byName = new ConcurrentSkipListMap<>();

    /** Hashes a name with FNV-1a (Fowler, Noll, Vo 1991), and then folds the high bits into the low bits. */
    static int hash(byte[] name) {
        int hash = 0x811c9dc5;
        for (byte each : name) {
            hash = (hash ^ (each & 0xff)) * 0x01000193;
        }
        return hash ^ hash >>> 15;
    }

    /**
     * Returns the table with this name. Must be called on the group's thread.
     *
     * @throws DeclinedException if there is no such table
     */
    Table find(byte[] name) {
        Table found = lookUp(name);
        if (found == null) {
            throw missing(new String(name, StandardCharsets.US_ASCII));
        }
        return found;
    }

    /**
     * Returns the table with this name, or throws a {@code DeclinedException} if there is none. May be called on any
     * thread.
     */
    Table find(String name) {
        Table found = get(name);
        if (found == null) {
            throw missing(name);
        }
        return found;
    }

    @Nullable
    Table lookUp(byte[] name) {
        return slots[slotOf(name)];
    }

    /** Returns the slot that holds the table with this name, or the empty slot where such a table would be inserted. */
    private int slotOf(byte[] name) {
        int mask = slots.length - 1;
        int hash = hash(name);
        for (int slot = hash & mask; ; slot = slot + 1 & mask) {
            Table table = slots[slot];
            if (table == null || table.hash == hash && Arrays.equals(table.nameBytes, name)) {
                return slot;
            }
        }
    }

    /** Returns the table with this name, or null if there is none. May be called on any thread. */
    @Nullable
    Table get(String name) {
        return byName.get(name);
    }

    /**
     * Returns all tables, sorted by name. May be called on any thread, but a thread other than the group's may miss a
     * concurrent change.
     */
    Collection<Table> tables() {
        return byName.values();
    }

    /**
     * Returns the exception for a missing table. Its message must be cheap to build, because the first write to a map
     * normally finds no table.
     */
    DeclinedException missing(String name) {
        return new DeclinedException(
                DatabaseError.NO_SUCH_TABLE, "there is no table '" + name + "': check the name, or create it first");
    }

    void add(Table table) {
        byName.put(table.name, table);
        if (SLOTS_PER_TABLE * byName.size() <= slots.length) {
            insert(table);
        } else {
            slots = new Table[2 * slots.length];
            byName.values().forEach(this::insert);
        }
    }

    void remove(Table table) {
        byName.remove(table.name);
        int slot = slotOf(table.nameBytes);
        slots[slot] = null;
        // Linear probing stops at an empty slot, so the tables that follow the emptied slot have to be inserted again.
        while (true) {
            slot = slot + 1 & slots.length - 1;
            Table following = slots[slot];
            if (following == null) {
                return;
            }
            slots[slot] = null;
            insert(following);
        }
    }

    private void insert(Table table) {
        slots[slotOf(table.nameBytes)] = table;
    }
}
