package org.consort.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.junit.ConsortExtension;
import org.consort.monitoring.Inventory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StandbyExtensionTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(1);

    private final StandbyExtension extension = new StandbyExtension();

    private String items() {
        return Inventory.read(CONSORT.group("a"), extension.lists().get(0).items(), new Inventory.Page("", 0, 100))
                .get("items")
                .toString();
    }

    private Map<String, Double> gauge(String name) {
        return extension.gauges().stream()
                .filter(gauge -> gauge.name().equals(name))
                .findFirst()
                .orElseThrow()
                .values()
                .apply(CONSORT.group("a"));
    }

    @Test
    void inventory_and_gauges_show_a_service_as_down_unless_its_lease_holder_reports_it_as_active() {
        assertEquals("[]", items());
        Database database = CONSORT.group("a").get(Database.class);
        database.create("objects.standby").join();
        Map.of(
                        "holder/db",
                        "{'holder':'x'}",
                        "candidate/db/x",
                        "{'failure':'\\'state\\':\\'active\\'','state':'failed'}",
                        "holder/db2",
                        "{'holder':'y'}",
                        "candidate/db2/x",
                        "{'state':'ready'}",
                        "candidate/db2/y",
                        "{'state':'active'}",
                        "candidate/db/z",
                        "{'state':'ready'}",
                        "candidate/db/y",
                        "{'state':'ready'}")
                .forEach((key, json) -> database.put(
                                "objects.standby",
                                Key.of(key),
                                json.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                        .join());

        assertEquals(
                "[{name=db, failed=[x], holder=, ready=[y, z], state=down}, {name=db2, failed=[], holder=y, ready=[x], state=active}]",
                items());
        assertEquals(Map.of("db", 0.0, "db2", 1.0), gauge("consort_standby_active"));
        assertEquals(Map.of("db", 2.0, "db2", 1.0), gauge("consort_standby_ready_candidates"));
    }
}
