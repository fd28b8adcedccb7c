package org.consort.commands;

import java.util.Optional;
import java.util.function.BiPredicate;
import org.consort.database.Key;

/**
 * Identifies the tables that only operators may read or write. The name prefixes are reserved in the core instead of
 * being contributed by the add-ons that use them. Every member stores the rows, so the rows also need protection on
 * nodes that lack the add-on, and while the add-on's bundle is being updated. See ADR 72.
 */
final class SecretTables {

    private SecretTables() {}

    /**
     * Returns why a table is secret, or empty if it is not. The scheduler's rows contain commands that members will
     * run, and their environment variables. The etcd front end has its own users, whose permissions the HTTP API would
     * bypass.
     */
    static Optional<String> whySecret(String table, BiPredicate<String, Key> hasRow) {
        if (table.startsWith("scheduler.")) {
            return Optional.of("jobs run commands as the container's user");
        } else if (table.equals("osgi.config") || table.equals("osgi.events")) {
            return Optional.of("shared configurations and events control the applications of all members");
        }
        return table.startsWith("etcd.") || hasRow.test("etcd.auth", Key.of(table))
                ? Optional.of("table '" + table + "' is protected by the users of the etcd front end")
                : Optional.empty();
    }
}
