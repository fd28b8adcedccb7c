package org.consort.commands;

import static java.util.Objects.requireNonNull;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.consort.ConsortException;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceInvocationException;
import org.consort.service.Services;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;

/**
 * The commands and routes that manage replicated services and call them with JSON arguments. This node needs neither a
 * replica nor the service's interface.
 */
final class ServiceHandlers {

    private static final String SERVICES = "/v1/groups/{group}/services";
    private static final int SERVICE_EXCEPTION = 422;

    private ServiceHandlers() {}

    static List<Command> commands() {
        String columns =
                "services: service=name replication=algorithm release replicas inactive calls mismatches detail";
        return List.of(
                new Command("service list", "List the replicated services", "GET ~/services").prints(columns),
                new Command(
                                "service checkpoint NAME",
                                "Save a service's state in the log",
                                "POST ~/service-checkpoints/{NAME}")
                        .prints(columns),
                new Command(
                                "service accept NAME [--force]",
                                "Accept a replay by another release, or with other results",
                                "POST ~/service-replays/{NAME}")
                        .destroys(
                                "if the rules have changed, effects of the calls to '{NAME}' since its last checkpoint")
                        .prints(columns),
                new Command(
                                "service promote NAME [--force]",
                                "Make the release of this node's standby replica serve",
                                "POST ~/service-promotions/{NAME}")
                        .destroys("the part of the state of '{NAME}' that this node's release does not load")
                        .prints(columns),
                new Command("service remove NAME [--force]", "Delete a service's state", "DELETE ~/services/{NAME}")
                        .destroys("the state of '{NAME}'")
                        .prints(columns));
    }

    static List<Route> routes() {
        return List.of(
                Route.get(SERVICES, ServiceHandlers::list).load(Route.Load.LOCAL),
                Route.get(SERVICES + "/{service}", ServiceHandlers::describe),
                Route.of("POST", SERVICES + "/{service}/{method}", ServiceHandlers::call)
                        .query("id"),
                Route.of(
                                "POST",
                                "/v1/groups/{group}/service-checkpoints/{service}",
                                request -> change(request, Services::checkpoint))
                        .localOnly(),
                Route.of(
                                "POST",
                                "/v1/groups/{group}/service-replays/{service}",
                                request -> change(request, Services::acceptReplay))
                        .localOnly(),
                Route.of(
                                "POST",
                                "/v1/groups/{group}/service-promotions/{service}",
                                request -> change(request, Services::promote))
                        .localOnly(),
                Route.of("DELETE", SERVICES + "/{service}", request -> change(request, Services::remove))
                        .localOnly());
    }

    private static ApiResponse list(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "services",
                request.model(Services.class).list().values().stream()
                        .map(ServiceHandlers::facts)
                        .toList()));
    }

    private static Map<String, Object> facts(ServiceInfo info) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", info.name());
        facts.put("algorithm", info.algorithm());
        facts.put("interfaces", info.interfaces());
        facts.put(
                "release",
                info.replicas().stream()
                        .filter(replica -> replica.role() == ServiceInfo.Role.READY)
                        .map(ServiceInfo.Replica::release)
                        .findFirst()
                        .orElse(""));
        facts.put(
                "replicas",
                info.replicas().stream()
                        .filter(replica -> replica.role() == ServiceInfo.Role.READY)
                        .map(replica -> replica.member().name())
                        .toList());
        facts.put(
                "inactive",
                info.replicas().stream()
                        .filter(replica -> replica.role() != ServiceInfo.Role.READY)
                        .map(replica -> replica.member().name() + ":" + replica.role())
                        .toList());
        facts.put("calls", info.calls());
        facts.put("mismatches", info.mismatches());
        facts.put("detail", info.detail());
        return facts;
    }

    private static ApiResponse change(ApiRequest request, BiFunction<Services, String, CompletableFuture<?>> action)
            throws InterruptedException {
        Services services = request.model(Services.class);
        Outcomes.done(
                request,
                () -> action.apply(services, request.variable("service")).thenApply(done -> true));
        return list(request);
    }

    private static ServiceInvoker invoker(ApiRequest request) {
        return (ServiceInvoker) request.model(Services.class);
    }

    private static ApiResponse call(ApiRequest request) {
        String id = request.query().text("id").orElseGet(() -> UUID.randomUUID().toString());
        Object arguments =
                request.bytes().length == 0 ? List.of() : Json.readExactly(request.admitJson(request.bytes()));
        JsonCall call = request.call(() -> new JsonCall(
                request.variable("service"),
                URLDecoder.decode(request.variable("method"), StandardCharsets.UTF_8),
                arguments,
                id));
        CompletableFuture<ApiResponse> response =
                answer(request, request.call(() -> invoker(request).invoke(call)), result -> {
                    Map<String, Object> facts = new LinkedHashMap<>();
                    facts.put("outcome", "acked");
                    facts.put("id", id);
                    facts.put("result", result);
                    return facts;
                });
        return ApiResponse.later(
                response.exceptionally(failure -> {
                    throw Problem.of(failure).with("id", id);
                }),
                () -> {});
    }

    private static ApiResponse describe(ApiRequest request) {
        String service = request.variable("service");
        String path = "/v1/groups/" + request.group().name() + "/services/" + service;
        return ApiResponse.later(
                answer(
                        request,
                        request.call(() -> invoker(request).describe(service)),
                        methods -> openApi(service, path, (Map<?, ?>) methods)),
                () -> {});
    }

    /** Converts the result of a call to a response asynchronously, so that no thread waits for the service. */
    private static CompletableFuture<ApiResponse> answer(
            ApiRequest request, CompletableFuture<Object> result, UnaryOperator<Object> content) {
        return request.inTime(result.exceptionally(failure -> {
                    throw problem(failure);
                }))
                .thenApply(value -> ApiResponse.of(content.apply(value)));
    }

    private static Problem problem(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ServiceInvocationException thrown) {
            return new Problem(
                            SERVICE_EXCEPTION,
                            "service-exception",
                            "the method was executed, and threw " + thrown.getMessage())
                    .with("exception", thrown.type());
        } else if (cause instanceof ConsortException failed) {
            return Outcomes.problem(failed.outcome());
        }
        return cause instanceof IllegalArgumentException
                ? Problem.bad("wrong-value", String.valueOf(cause.getMessage()))
                : Problem.of(cause);
    }

    /** Builds the OpenAPI document of one service from the result of {@link ServiceInvoker#describe}. */
    private static Object openApi(String service, String path, Map<?, ?> described) {
        Map<String, Object> paths = new TreeMap<>();
        ((Map<?, ?>) requireNonNull(described.get("methods")))
                .forEach((name, method) ->
                        paths.put(path + "/" + name, Map.of("post", operation(name, (Map<?, ?>) method))));
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("openapi", "3.1.0");
        document.put("info", Map.of("title", service, "version", "1"));
        document.put("paths", paths);
        document.put("security", List.of(Map.of("token", List.of()), Map.of()));
        document.put(
                "components",
                Map.of(
                        "schemas",
                        requireNonNull(described.get("schemas")),
                        "securitySchemes",
                        Map.of("token", Map.of("type", "http", "scheme", "bearer"))));
        return document;
    }

    private static Object operation(Object name, Map<?, ?> method) {
        Object text = Map.of("type", "string");
        Object result = Map.of(
                "type",
                "object",
                "properties",
                Map.of("outcome", text, "id", text, "result", requireNonNull(method.get("result"))));
        Object id = Map.of(
                "name",
                "id",
                "in",
                "query",
                "description",
                "A call with the same ID is executed only once",
                "schema",
                text);
        return new TreeMap<>(
                Map.of(
                        "operationId", name,
                        "summary", requireNonNull(method.get("signature")),
                        "parameters", List.of(id),
                        "requestBody", Map.of("content", json(requireNonNull(method.get("arguments")))),
                        "responses",
                                Map.of(
                                        "200",
                                                Map.of(
                                                        "description",
                                                        "The method has returned",
                                                        "content",
                                                        json(result)),
                                        "default",
                                                Map.of(
                                                        "description",
                                                        "A problem (RFC 9457). With status 422, the method has thrown an exception"))));
    }

    private static Object json(Object schema) {
        return Map.of("application/json", Map.of("schema", schema));
    }
}
