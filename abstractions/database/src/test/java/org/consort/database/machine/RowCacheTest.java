package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RowCacheTest {

    private final RowCache cache = new RowCache();
    private final Table table = new Table("t", 1, Long.MAX_VALUE);

    @Test
    void cache_returns_the_right_row_even_if_there_are_more_rows_than_cache_slots() {
        List<RowVersions> rows = createRows(200_000);

        for (int round = 0; round < 2; round++) {
            rows.forEach(row -> assertSame(row, cache.find(table, row.key)));
        }
    }

    @Test
    void nearly_all_lookups_are_cache_hits_while_the_rows_fit_in_the_cache() {
        List<RowVersions> rows = createRows(25_000);
        rows.forEach(row -> assertSame(row, cache.find(table, row.key)));

        // Once the rows are removed from the table, a successful lookup must be a cache hit.
        table.load(List.of());

        long hits =
                rows.stream().filter(row -> cache.find(table, row.key) == row).count();
        assertTrue(hits > 24_500, hits + " hits");
    }

    private List<RowVersions> createRows(int count) {
        List<RowVersions> rows = IntStream.range(0, count)
                .mapToObj(number -> new RowVersions(table, ("key/" + number).getBytes(StandardCharsets.US_ASCII)))
                .toList();
        rows.forEach(row -> row.head = RowVersion.put(row, new RowStore.Draft(new byte[0], 2, null)));
        table.load(rows.stream()
                .sorted(Comparator.comparing(row -> row.key, Keyed.KEY_ORDER))
                .toList());
        return rows;
    }
}
