package org.consort.standby;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.consort.commands.Json;
import org.consort.database.KeyRange;
import org.consort.database.Row;

/**
 * A standby service as a node reads it from the rows that ADR 64 describes.
 *
 * @param candidates the fields of each candidate's row, by the candidate's name
 */
record StandbyService(String name, String holder, String claim, Map<String, Map<String, Object>> candidates) {

    static final String TABLE = "objects.standby";

    /**
     * Returns all services, sorted by name. The function must read a single revision of the table. The table's quota
     * bounds the number of rows.
     */
    static List<StandbyService> all(Function<KeyRange, List<Row>> table) {
        List<StandbyService> services = new ArrayList<>();
        rows(table, "holder/")
                .forEach((name, row) -> services.add(new StandbyService(
                        name,
                        String.valueOf(row.get("holder")),
                        String.valueOf(row.get("claim")),
                        rows(table, "candidate/" + name + "/"))));
        return services;
    }

    /** Returns the parsed rows whose keys have the prefix, keyed by the rest of each key. */
    private static Map<String, Map<String, Object>> rows(Function<KeyRange, List<Row>> table, String prefix) {
        Map<String, Map<String, Object>> rows = new TreeMap<>();
        for (Row row : table.apply(KeyRange.prefix(prefix))) {
            rows.put(
                    new String(row.key().bytes(), StandardCharsets.UTF_8).substring(prefix.length()),
                    Json.parse(row.text()));
        }
        return rows;
    }

    String field(String candidate, String field) {
        return String.valueOf(candidates.getOrDefault(candidate, Map.of()).getOrDefault(field, ""));
    }

    List<String> in(String state) {
        return candidates.keySet().stream()
                .filter(candidate -> field(candidate, "state").equals(state))
                .toList();
    }

    boolean isActiveAt(String candidate) {
        return holder.equals(candidate) && in("active").contains(candidate);
    }

    private boolean isHeld() {
        return field(holder, "state").matches("starting|active|stopping");
    }

    /** Returns this service's item in the inventory list {@code standby}. */
    Map<String, Object> item() {
        return Map.of(
                "state",
                isHeld() ? field(holder, "state") : "down",
                "holder",
                isHeld() ? holder : "",
                "ready",
                in("ready"),
                "failed",
                in("failed"));
    }

    Map<String, Object> facts() {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("service", name);
        facts.put("state", "down");
        if (isHeld()) {
            facts.put("holder", holder);
            List.of("state", "token", "address").forEach(field -> facts.put(field, field(holder, field)));
        }
        Map<String, String> failures = new TreeMap<>();
        in("failed").forEach(candidate -> failures.put(candidate, field(candidate, "failure")));
        facts.put("ready", in("ready"));
        facts.put("failed", failures);
        return facts;
    }
}
