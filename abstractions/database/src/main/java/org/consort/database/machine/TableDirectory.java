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
 * The tables. Entries look up their table by the bytes of its name, without converting them to a string; other threads
 * use the string.
 */
final class TableDirectory {

    private static final int SLOTS_PER_TABLE = 4;

    private @Nullable Table[] slots = new Table[16];
    private final Map<String, Table> byName = new ConcurrentSkipListMap<>();

    /** FNV-1a (Fowler, Noll, Vo 1991). */
    static int hash(byte[] name) {
        int hash = 0x811c9dc5;
        for (byte each : name) {
            hash = (hash ^ (each & 0xff)) * 0x01000193;
        }
        return hash ^ hash >>> 15;
    }

    /**
     * The table of this name. Group's thread.
     *
     * @throws DeclinedException if there is none
     */
    Table find(byte[] name) {
        Table found = lookUp(name);
        if (found == null) {
            throw missing(new String(name, StandardCharsets.US_ASCII));
        }
        return found;
    }

    /** The same, on any thread. */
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

    /** The slot that has the table of this name, or the empty slot where that table belongs. */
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

    /** The table of this name; null if there is none. Any thread. */
    @Nullable
    Table get(String name) {
        return byName.get(name);
    }

    /** All tables, by name. Any thread; other threads than the group's may miss a concurrent change. */
    Collection<Table> tables() {
        return byName.values();
    }

    /** A missing table is the normal case at the first write to a map, so the message must be cheap. */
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
        // A search stops at an empty slot, so the tables behind this slot have to be inserted again.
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
