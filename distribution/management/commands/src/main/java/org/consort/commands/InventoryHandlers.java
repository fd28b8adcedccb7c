package org.consort.commands;

import java.util.List;
import org.consort.spi.Role;
import org.consort.monitoring.Inventory;

/** The lists of the console. */
final class InventoryHandlers {

    private InventoryHandlers() {}

    static List<Command> commands() {
        return List.of(
                command("elections", "List elections with their leaders", "leader candidates"),
                command("locks", "List locks with their holders and waiters", "table holders waiters")
                        .example("invoice --limit 20"),
                command("maps", "List maps with their sizes", "size bytes"),
                command("queues", "List the queues that have items", "size"),
                command(
                        "services",
                        "List replicated services with their replicas",
                        "replication replicas inactive calls detail"),
                command("features", "List features with the members that run them", "version bundles members failed"),
                command("regions", "List memory regions with their sizes", "bytes allocated=allocatedBytes"),
                command("agreements", "List agreements with their values", "kind state value size detail"),
                command("voters", "List voters and learners by name", "role state"),
                command("standby", "List standby services with their holders", "state holder ready failed"));
    }

    private static Command command(String list, String summary, String columns) {
        return new Command(
                        "inventory " + list + " [SEARCH] [--offset N] [--limit N]",
                        summary,
                        "GET ~/inventory/" + list + "?search={SEARCH}&offset={--offset}&limit={--limit}")
                .prints("items: name " + columns + "; total");
    }

    static List<Route> routes() {
        return List.of(Route.get("/v1/groups/{group}/inventory/{list}", InventoryHandlers::list)
                .query("search", "offset", "limit"));
    }

    private static ApiResponse list(ApiRequest request) {
        String list = request.variable("list");
        Inventory inventory = inventory(request, list);
        Query query = request.query();
        return ApiResponse.of(Outcomes.now(
                request,
                () -> inventory.read(
                        list,
                        new Inventory.Page(
                                query.text("search").orElse(""),
                                query.number("offset").orElse(0L),
                                request.limit()))));
    }

    /** All clients may see the voters, the standby services and the features. The other lists are data. */
    private static Inventory inventory(ApiRequest request, String list) {
        if (List.of("voters", "standby", "features").contains(list)) {
            return new Inventory(request.group(), "objects.standby"::equals);
        }
        request.requireRole(Role.WRITE);
        // A group may have these without having a database.
        if (List.of("services", "regions", "agreements").contains(list)) {
            return new Inventory(request.group(), table -> false);
        }
        return new ClientDatabase(request).inventory();
    }
}
