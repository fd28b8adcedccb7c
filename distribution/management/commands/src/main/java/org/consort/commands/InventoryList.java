package org.consort.commands;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consort.Group;
import org.consort.spi.access.Role;

/**
 * A list that an {@link Extension} adds to {@code /v1/groups/{group}/inventory}. The node sorts, searches and pages it.
 *
 * @param name in the path and in the command {@code inventory NAME}; lower-case letters
 * @param role that a client with a token needs. Lists of applications' data use {@link Role#WRITE}
 * @param summary of the command, for the help
 * @param fields that the command prints after the name, separated by spaces
 * @param tab that shows the list in the console
 * @param items returns the fields of each item, by the item's name. It may wait for the group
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
     * @param columns that follow the name
     */
    public record Tab(String title, String empty, List<Column> columns) {}

    /** A column of a tab. A count is aligned to the right, and has separators for thousands. */
    public record Column(String field, String title, boolean isCount) {

        /** A column for a text, or for a list of texts. */
        public static Column text(String field, String title) {
            return new Column(field, title, false);
        }

        /** A column for an integer. */
        public static Column count(String field, String title) {
            return new Column(field, title, true);
        }
    }
}
