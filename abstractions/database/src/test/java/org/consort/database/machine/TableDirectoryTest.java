package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableDirectoryTest {

    private static final int NAMES = 200;

    @Test
    void finds_exactly_the_tables_that_were_added_and_not_removed() {
        TableDirectory directory = new TableDirectory();
        Map<String, Table> expected = new TreeMap<>();
        Random random = new Random(1);
        for (int step = 1; step <= 2_000; step++) {
            String changed = "t" + random.nextInt(NAMES);
            Table removed = expected.remove(changed);
            if (removed == null) {
                expected.put(changed, new Table(changed, step, 1));
                directory.add(expected.get(changed));
            } else {
                directory.remove(removed);
            }

            for (int i = 0; i < NAMES; i++) {
                String name = "t" + i;
                assertSame(expected.get(name), directory.lookUp(name.getBytes(StandardCharsets.US_ASCII)));
            }
        }
        assertEquals(List.copyOf(expected.values()), List.copyOf(directory.tables()));
    }
}
