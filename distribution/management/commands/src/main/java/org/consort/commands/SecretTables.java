package org.consort.commands;

import java.util.Optional;
import java.util.function.BiPredicate;
import org.consort.database.Key;

/**
 * The tables that only operators may read or write. These prefixes are reserved in the core, and not contributed by the
 * add-ons that use them: every member has the rows, so they need protection at nodes that lack the add-on too, and
 * while its bundle is being updated. See ADR 72.
 */
final class SecretTables {

    private SecretTables() {}

    /**
     * The scheduler's rows contain commands that members will run, and their environment variables. The etcd front end
     * has users of its own, whose permissions the HTTP API would bypass.
     */
    static Optional<String> whySecret(String table, BiPredicate<String, Key> hasRow) {
        if (table.startsWith("scheduler.")) {
            return Optional.of("jobs run commands as the container's user");
        }
        return table.startsWith("etcd.") || hasRow.test("etcd.auth", Key.of(table))
                ? Optional.of("table '" + table + "' is protected by the users of the etcd front end")
                : Optional.empty();
    }
}
