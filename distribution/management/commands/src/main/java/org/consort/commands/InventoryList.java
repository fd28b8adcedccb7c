package org.consort.commands;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consort.Group;
import org.consort.spi.access.Role;

/**
 * A list that an {@link Extension} adds to {@code /v1/groups/{group}/inventory}. The node sorts, searches and pages it.
 *
 * @param name the name that is used in the path and in the command {@code inventory NAME}; lower-case letters
 * @param role the role that a client with a token needs. Lists of applications' data use {@link Role#WRITE}
 * @param summary the summary of the command, for the help
 * @param fields the fields that the command prints after the name, separated by spaces
 * @param tab the tab that shows the list in the console
 * @param items returns the fields of each item, keyed by the item's name. The function may block while it waits for the
 *     group
 */
public record InventoryList(
        String name,
        Role role,
        String summary,
        String fields,
        Tab tab,
        Function<Group, Map<String, Map<String, Object>>> items) {

    /**
     * How the console shows a list.
     *
     * @param empty the sentence that is shown if there are no items
     * @param columns the columns that follow the name column
     */
    public record Tab(String title, String empty, List<Column> columns) {}

    /** A column of a tab. A count is aligned to the right, and has separators for thousands. */
    public record Column(String field, String title, boolean isCount) {

        /** Returns a column for a text or a list of texts. */
        public static Column text(String field, String title) {
            return new Column(field, title, false);
        }

        /** Returns a column for an integer. */
        public static Column count(String field, String title) {
            return new Column(field, title, true);
        }
    }
}
