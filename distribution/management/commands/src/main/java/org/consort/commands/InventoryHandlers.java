package org.consort.commands;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.monitoring.Inventory;
import org.consort.spi.access.Role;

/** The commands and the route for the inventory lists that the console shows. */
final class InventoryHandlers {

    private InventoryHandlers() {}

    static List<Command> commands() {
        return List.of(
                command("elections", "List elections with their leaders", "leader candidates"),
                command("locks", "List locks with their holders and waiters", "table holders waiters blocked=blockedBy")
                        .example("invoice --limit 20"),
                command("maps", "List maps with their sizes", "size bytes"),
                command("queues", "List the queues that have items", "size"),
                command("tables", "List all tables with their sizes", "size bytes"),
                command(
                        "services",
                        "List replicated services with their replicas",
                        "replication replicas inactive calls detail"),
                command("regions", "List memory regions with their sizes", "bytes allocated=allocatedBytes"),
                command("agreements", "List agreements with their values", "kind state value size detail"),
                command("voters", "List voters and learners by name", "role state"));
    }

    static Command command(InventoryList list) {
        return command(list.name(), list.summary(), list.fields());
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
        String name = request.variable("list");
        List<InventoryList> lists = request.node().extensions().lists();
        for (InventoryList list : lists) {
            if (list.name().equals(name)) {
                request.requireRole(list.role());
                return page(request, page -> Inventory.read(request.group(), list.items(), page));
            }
        }
        Inventory inventory = inventory(request, name);
        if (!Inventory.LISTS.contains(name)) {
            List<String> names = Stream.concat(
                            Inventory.LISTS.stream(), lists.stream().map(InventoryList::name))
                    .toList();
            throw Problem.bad("wrong-value", "there is no list '" + name + "': use one of " + names);
        }
        return page(request, page -> inventory.read(name, page));
    }

    private static ApiResponse page(ApiRequest request, Function<Inventory.Page, Map<String, Object>> read) {
        Query query = request.query();
        return ApiResponse.of(Outcomes.now(
                request,
                () -> read.apply(new Inventory.Page(
                        query.text("search").orElse(""), query.number("offset").orElse(0L), request.limit()))));
    }

    /**
     * Returns the inventory from which a list is read. Every client may list the voters. The other lists contain
     * application data and require the write role.
     */
    private static Inventory inventory(ApiRequest request, String list) {
        if (list.equals("voters")) {
            return new Inventory(request.group(), table -> false);
        }
        request.requireRole(Role.WRITE);
        // These lists exist even in a group that has no database.
        if (List.of("services", "regions", "agreements").contains(list)) {
            return new Inventory(request.group(), table -> false);
        }
        return new ClientDatabase(request).inventory();
    }
}
