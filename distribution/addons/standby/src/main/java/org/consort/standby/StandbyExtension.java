package org.consort.standby;

import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.InventoryList;
import org.consort.commands.Route;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.TableInfo;
import org.consort.monitoring.Inventory;
import org.consort.spi.access.Role;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Adds standby services to the commands, the HTTP API, the console and the metrics. */
@Component(service = Extension.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class StandbyExtension implements Extension {

    @Override
    public String name() {
        return "standby";
    }

    @Override
    public List<Command> commands() {
        return StandbyHandlers.commands();
    }

    @Override
    public List<Route> routes() {
        return StandbyHandlers.routes();
    }

    @Override
    public List<InventoryList> lists() {
        return List.of(new InventoryList(
                "standby",
                Role.READ,
                "List standby services with their holders",
                "state holder ready failed",
                new InventoryList.Tab(
                        "Standby",
                        "There are no standby services.",
                        List.of(
                                InventoryList.Column.text("state", "State"),
                                InventoryList.Column.text("holder", "Runs on"),
                                InventoryList.Column.text("ready", "Ready"),
                                InventoryList.Column.text("failed", "Failed"))),
                StandbyExtension::items));
    }

    /** Lists the services with a linearizable read, so that a node that is cut off never shows a former holder. */
    private static Map<String, Map<String, Object>> items(Group group) {
        try (DatabaseSnapshot snapshot = Inventory.linearizable(group, Database::linearizableSnapshot)) {
            return services(group, snapshot).stream()
                    .collect(Collectors.toMap(StandbyService::name, StandbyService::item));
        }
    }

    @Override
    public List<Gauge> gauges() {
        return List.of(
                new Gauge(
                        "consort_standby_active",
                        "1 if a candidate runs the standby service and its check has passed, 0 otherwise.",
                        "service",
                        group -> measure(group, service -> service.isActiveAt(service.holder()) ? 1 : 0)),
                new Gauge(
                        "consort_standby_ready_candidates",
                        "Number of candidates that could take over the standby service.",
                        "service",
                        group -> measure(group, service -> service.in("ready").size())));
    }

    private static Map<String, Double> measure(Group group, ToDoubleFunction<StandbyService> value) {
        // Report nothing if this node is cut off. Its data may be stale, and a separate alert covers that condition.
        if (group.state() != Group.State.ACTIVE) {
            return Map.of();
        }
        try (DatabaseSnapshot snapshot = group.get(Database.class).snapshot()) {
            return services(group, snapshot).stream()
                    .collect(Collectors.toMap(StandbyService::name, value::applyAsDouble));
        } catch (ConsortException | IllegalArgumentException hasNoDatabaseNow) {
            return Map.of();
        }
    }

    private static List<StandbyService> services(Group group, DatabaseSnapshot snapshot) {
        TableInfo table = group.get(Database.class).tables().get(StandbyService.TABLE);
        return table == null || table.revision() > snapshot.revision()
                ? List.of()
                : StandbyService.all(range -> snapshot.scan(StandbyService.TABLE, range, Integer.MAX_VALUE));
    }
}
