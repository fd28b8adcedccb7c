package org.consort.database.machine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.consort.database.DatabaseError;
import org.consort.internal.NameSuggestions;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * The tables. Entries look up their table by the bytes of its name, without converting them to a string; other threads
 * use the string.
 */
final class TableDirectory {

    private static final int SLOTS = 4 * Limits.TABLES;

    private @Nullable Table[] slots = new Table[16];
    private volatile Map<String, Table> byName = Map.of();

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
        int mask = slots.length - 1;
        int hash = hash(name);
        for (int slot = hash & mask; ; slot = slot + 1 & mask) {
            Table table = slots[slot];
            if (table == null || table.hash == hash && Arrays.equals(table.nameBytes, name)) {
                return table;
            }
        }
    }

    /** The table of this name; null if there is none. Any thread. */
    @Nullable
    Table get(String name) {
        return byName.get(name);
    }

    /** All tables, by name. Any thread. */
    Collection<Table> tables() {
        return byName.values();
    }

    DeclinedException missing(String name) {
        String likest = String.join("', '", NameSuggestions.to(name, byName.keySet()));
        return new DeclinedException(
                DatabaseError.NO_SUCH_TABLE,
                "there is no table '" + name + "': "
                        + (likest.isEmpty() ? "create it first" : "closest match: '" + likest + "'"));
    }

    void add(Table table) {
        Map<String, Table> more = new TreeMap<>(byName);
        more.put(table.name, table);
        publish(more);
    }

    void remove(Table table) {
        Map<String, Table> fewer = new TreeMap<>(byName);
        fewer.remove(table.name);
        publish(fewer);
    }

    private void publish(Map<String, Table> tables) {
        int size = 16;
        while (size < 4 * tables.size() && size < SLOTS) {
            size *= 2;
        }
        @Nullable Table[] next = new Table[size];
        for (Table table : tables.values()) {
            int slot = table.hash & size - 1;
            while (next[slot] != null) {
                slot = slot + 1 & size - 1;
            }
            next[slot] = table;
        }
        slots = next;
        byName = Collections.unmodifiableMap(tables);
    }
}
