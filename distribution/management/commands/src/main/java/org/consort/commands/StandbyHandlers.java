package org.consort.commands;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;

/**
 * Lists and moves standby services. Their candidates need no routes of their own: they use transactions on the rows
 * that ADR 64 describes.
 */
final class StandbyHandlers {

    private static final String STANDBY = "/v1/groups/{group}/standby";
    private static final String TABLE = "objects.standby";
    private static final Duration POLL = Duration.ofMillis(50);

    private StandbyHandlers() {}

    static List<Command> commands() {
        return List.of(
                new Command(
                                "standby list [--local]",
                                "List the standby services and their candidates",
                                "GET ~/standby?read=local{--local}")
                        .prints("services: service state holder address token ready failed"),
                new Command(
                                "standby move SERVICE [--to CANDIDATE]",
                                "Stop a daemon, and wait until another candidate runs it",
                                "POST ~/standby/{SERVICE}/move")
                        .sends("{'to': '--to'}")
                        .prints("service state holder address token")
                        .example("slurm --to b"));
    }

    static List<Route> routes() {
        return List.of(
                Route.get(STANDBY, request -> ApiResponse.of(Map.of("services", services(request))))
                        .query("read"),
                Route.of("POST", STANDBY + "/{service}/move", StandbyHandlers::move)
                        .fields("to"));
    }

    /** All services, sorted by name. */
    static List<Map<String, Object>> services(ApiRequest request) throws InterruptedException {
        return read(request).stream().map(Service::facts).toList();
    }

    private static ApiResponse move(ApiRequest request) throws InterruptedException {
        request.requireToken("moving a service interrupts it");
        Optional<String> wanted = request.fields().textIf("to");
        Service service = named(request);
        String target = wanted.filter(service::isActiveAt).isPresent() ? wanted.get() : target(service, wanted);
        if (!service.isActiveAt(target)) {
            byte[] move = Json.write(Map.of("claim", service.claim(), "to", target));
            Key key = Key.of("move/" + service.name());
            Outcomes.done(request, () -> new ClientDatabase(request).put(TABLE, key, move));
        }
        while (!service.isActiveAt(target)) {
            if (service.in("failed").contains(target)) {
                throw new Problem(
                        Problem.CONFLICT,
                        "move-failed",
                        "the service has failed at '" + target + "': " + service.field(target, "failure"));
            } else if (request.timeout().compareTo(POLL.multipliedBy(4)) < 0) {
                throw Refusals.unknown("the service is not active at '" + target + "' yet; see 'standby list'");
            }
            request.await(new CompletableFuture<>(), POLL);
            try {
                service = named(request);
            } catch (Problem e) {
                throw Refusals.unknown("the move was requested, but its result can't be read; see 'standby list'");
            }
        }
        return ApiResponse.of(service.facts());
    }

    private static String target(Service service, Optional<String> wanted) {
        List<String> ready = service.in("ready");
        return ready.stream()
                .filter(name -> wanted.map(name::equals).orElse(!name.equals(service.holder())))
                .findFirst()
                .orElseThrow(() -> Refusals.refused(
                        "NOT_READY",
                        wanted.map(name -> "candidate '" + name + "' is not").orElse("no other candidate is")
                                + " ready to take over; 'standby list' shows the candidates"));
    }

    private static Service named(ApiRequest request) throws InterruptedException {
        String name = request.variable("service");
        return read(request).stream()
                .filter(service -> service.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "no-such-service",
                        "no standby service '" + name + "'; 'standby list' shows the services"));
    }

    private static List<Service> read(ApiRequest request) throws InterruptedException {
        ClientDatabase database = new ClientDatabase(request);
        return database.read(TABLE, table -> {
            List<Service> services = new ArrayList<>();
            if (database.tables().stream().anyMatch(info -> info.name().equals(TABLE))) {
                rows(table, "holder/")
                        .forEach((name, row) -> services.add(new Service(
                                name,
                                String.valueOf(row.get("holder")),
                                String.valueOf(row.get("claim")),
                                rows(table, "candidate/" + name + "/"))));
            }
            return services;
        });
    }

    /** The rows by the rest of their keys. The table's quota limits their number. */
    private static Map<String, Map<String, Object>> rows(ClientDatabase.TableReader table, String prefix) {
        Map<String, Map<String, Object>> rows = new TreeMap<>();
        for (Row row : table.scan(KeyRange.prefix(prefix), Integer.MAX_VALUE)) {
            rows.put(
                    new String(row.key().bytes(), StandardCharsets.UTF_8).substring(prefix.length()),
                    Json.parse(row.text()));
        }
        return rows;
    }

    private record Service(String name, String holder, String claim, Map<String, Map<String, Object>> candidates) {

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

        Map<String, Object> facts() {
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("service", name);
            facts.put("state", "down");
            if (field(holder, "state").matches("starting|active|stopping")) {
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
}
