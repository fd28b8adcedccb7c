package org.consort.commands;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.consort.PlainText;

/** A table in plain text. The first row has the names of the columns. */
public final class TextTable {

    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();

    /** Creates a table that has only a header row, with the given column names in upper case. */
    public TextTable(List<String> names) {
        rows.add(names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList());
    }

    /** Adds a row with a cell for each column. Control characters in the cells are escaped. */
    public TextTable row(List<String> cells) {
        rows.add(cells.stream().map(PlainText::line).toList());
        return this;
    }

    /** Prints all rows, without trailing spaces. */
    public void print(PrintStream out) {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                String cell = row.get(column);
                line.append(cell)
                        .append(" ".repeat(widths[column] - cell.length()))
                        .append(GAP);
            }
            out.println(line.toString().stripTrailing());
        }
    }
}
