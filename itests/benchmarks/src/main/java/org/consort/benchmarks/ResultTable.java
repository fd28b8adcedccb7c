package org.consort.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Formats result lines that have the same keys as a table, with the keys as column headers.
 *
 * @param rows the result lines; there must be at least one, and no value may contain a comma
 */
record ResultTable(List<ResultLine> rows) {

    String csv() {
        return cells().stream().map(row -> String.join(",", row) + "\n").collect(Collectors.joining());
    }

    /** Returns the table as plain text. The first column is left-aligned, and the other columns are right-aligned. */
    String text() {
        List<List<String>> cells = cells();
        int[] widths = IntStream.range(0, cells.get(0).size())
                .map(i -> cells.stream()
                        .mapToInt(row -> row.get(i).length())
                        .max()
                        .orElseThrow())
                .toArray();
        StringBuilder text = new StringBuilder();
        for (List<String> row : cells) {
            for (int i = 0; i < widths.length; i++) {
                String padding = " ".repeat(widths[i] - row.get(i).length());
                text.append(i == 0 ? row.get(i) + padding : "  " + padding + row.get(i));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private List<List<String>> cells() {
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.copyOf(rows.get(0).words().keySet()));
        rows.forEach(row -> cells.add(List.copyOf(row.words().values())));
        return cells;
    }
}
