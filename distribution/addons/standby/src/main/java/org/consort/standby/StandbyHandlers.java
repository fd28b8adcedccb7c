package org.consort.standby;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.ClientDatabase;
import org.consort.commands.Command;
import org.consort.commands.Json;
import org.consort.commands.Outcomes;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.commands.Route;
import org.consort.database.Key;
import org.consort.spi.access.Role;

/**
 * Lists and moves standby services. Their candidates need no routes of their own: they use transactions on the rows
 * that ADR 64 describes.
 */
final class StandbyHandlers {

    private static final String STANDBY = "/v1/groups/{group}/standby";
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
                Route.of("GET", STANDBY, request -> ApiResponse.of(Map.of("services", services(request))))
                        .role(Role.READ)
                        .query("read"),
                Route.of("POST", STANDBY + "/{service}/move", StandbyHandlers::move)
                        .fields("to"));
    }

    /** Returns a description of each service, sorted by name. */
    static List<Map<String, Object>> services(ApiRequest request) throws InterruptedException {
        return read(request).stream().map(StandbyService::facts).toList();
    }

    private static ApiResponse move(ApiRequest request) throws InterruptedException {
        request.requireToken("moving a service interrupts it");
        Optional<String> wanted = request.fields().textIf("to");
        StandbyService service = named(request);
        String target = wanted.filter(service::isActiveAt).isPresent() ? wanted.get() : target(service, wanted);
        if (!service.isActiveAt(target)) {
            byte[] move = Json.write(Map.of("claim", service.claim(), "to", target));
            Key key = Key.of("move/" + service.name());
            Outcomes.done(request, () -> new ClientDatabase(request).put(StandbyService.TABLE, key, move));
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

    private static String target(StandbyService service, Optional<String> wanted) {
        List<String> ready = service.in("ready");
        return ready.stream()
                .filter(name -> wanted.map(name::equals).orElse(!name.equals(service.holder())))
                .findFirst()
                .orElseThrow(() -> Refusals.refused(
                        "NOT_READY",
                        wanted.map(name -> "candidate '" + name + "' is not").orElse("no other candidate is")
                                + " ready to take over; 'standby list' shows the candidates"));
    }

    private static StandbyService named(ApiRequest request) throws InterruptedException {
        String name = request.variable("service");
        return read(request).stream()
                .filter(service -> service.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Problem(
                        Problem.NOT_FOUND,
                        "no-such-service",
                        "no standby service '" + name + "'; 'standby list' shows the services"));
    }

    private static List<StandbyService> read(ApiRequest request) throws InterruptedException {
        ClientDatabase database = new ClientDatabase(request);
        return database.read(
                StandbyService.TABLE,
                table -> database.tables().stream().anyMatch(info -> info.name().equals(StandbyService.TABLE))
                        ? StandbyService.all(range -> table.scan(range, Integer.MAX_VALUE))
                        : List.of());
    }
}
