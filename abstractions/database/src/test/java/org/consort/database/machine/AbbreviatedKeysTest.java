package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.consort.database.Key;
import org.junit.jupiter.api.Test;

class AbbreviatedKeysTest {

    private static final byte[] BYTES = {0, 0, 0, 0, 1, Byte.MAX_VALUE, Byte.MIN_VALUE, -1};

    private final Table table = new Table("t", 1, Long.MAX_VALUE);
    private final Random random = new Random(1);

    @Test
    void search_agrees_with_a_binary_search_while_keys_with_shared_prefixes_come_and_go() {
        NavigableSet<Keyed> rows = new TreeSet<>(AbbreviatedKeysTest::compare);
        Keyed[] entries = {};
        AbbreviatedKeys abbreviated = AbbreviatedKeys.of(entries);
        for (int round = 0; round < 20_000; round++) {
            rows.add(randomRow());
            rows.removeIf(row -> random.nextInt(5) == 0);
            Keyed[] changed = rows.toArray(new Keyed[0]);
            abbreviated = abbreviated.derived(entries, changed);
            entries = changed;

            Keyed other = randomRow();
            assertEquals(
                    Arrays.binarySearch(entries, other, AbbreviatedKeysTest::compare),
                    abbreviated.search(entries, other.key));
            for (int i = 0; i < entries.length; i++) {
                assertEquals(i, abbreviated.search(entries, entries[i].key));
            }
        }
    }

    @Test
    void search_loads_only_the_key_that_it_finds() {
        Keyed[] entries = IntStream.range(0, RowTree.MAX_ENTRIES)
                .mapToObj(i -> new RowVersions(table, Key.of(1000L * i).bytes()))
                .toArray(Keyed[]::new);
        Keyed[] onlyOne = new Keyed[entries.length];
        onlyOne[3] = entries[3];

        assertEquals(3, AbbreviatedKeys.of(entries).search(onlyOne, entries[3].key));
    }

    private Keyed randomRow() {
        byte[] key = new byte[1 + random.nextInt(10)];
        for (int i = random.nextInt(key.length); i < key.length; i++) {
            key[i] = BYTES[random.nextInt(BYTES.length)];
        }
        return new RowVersions(table, key);
    }

    private static int compare(Keyed one, Keyed other) {
        return Keyed.KEY_ORDER.compare(one.key, other.key);
    }
}
