package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.commands.Extension;
import org.consort.commands.NodeServices;
import org.consort.commands.Route;
import org.junit.jupiter.api.Test;

/**
 * The servlet has exactly the operations of {@code docs/openapi.yaml}. The container tests check that its responses
 * match the contract.
 */
class OpenApiTest {

    static final boolean HAS_ADDONS = Files.exists(Path.of("../../addons/pom.xml"));

    private static final Path CONTRACT = Path.of("../../../docs/openapi.yaml");
    private static final HttpSettings.Bounds BOUNDS = HttpSettings.of(Map.of()).bounds();

    private final JsonNode contract = read();
    private final List<Route> routes = routes();

    private static List<Route> routes() {
        NodeServices node = new NodeServices();
        ServiceLoader.load(Extension.class).forEach(node::addExtension);
        return new ApiServlet(node, BOUNDS, new AuditLog()).routes().all();
    }

    private static JsonNode read() {
        try {
            return new YAMLMapper().readTree(CONTRACT.toFile());
        } catch (IOException e) {
            throw new AssertionError(CONTRACT + " does not read", e);
        }
    }

    private JsonNode follow(JsonNode node) {
        return node.has("$ref") ? contract.at(node.get("$ref").asText().substring(1)) : node;
    }

    /**
     * Returns the query parameters or the body fields of each operation in the contract, keyed by {@code METHOD path}.
     */
    private Map<String, Set<String>> promised(String what) {
        Map<String, Set<String>> promised = new TreeMap<>();
        contract.get("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    if (!operation.getKey().equals("parameters")) {
                        promised.put(
                                operation.getKey().toUpperCase(java.util.Locale.ROOT) + " " + path.getKey(),
                                what.equals("query")
                                        ? parameters(path.getValue(), operation.getValue())
                                        : fields(operation.getValue()));
                    }
                }));
        if (!HAS_ADDONS) {
            promised.keySet().retainAll(known(Route::query).keySet());
        }
        return promised;
    }

    private Set<String> parameters(JsonNode path, JsonNode operation) {
        List<JsonNode> all = new ArrayList<>();
        path.path("parameters").forEach(all::add);
        operation.path("parameters").forEach(all::add);
        Set<String> names = new TreeSet<>();
        for (JsonNode each : all) {
            if (follow(each).get("in").asText().equals("query")) {
                names.add(follow(each).get("name").asText());
            }
        }
        return names;
    }

    private Set<String> fields(JsonNode operation) {
        Set<String> names = new TreeSet<>();
        follow(operation
                        .path("requestBody")
                        .path("content")
                        .path("application/json")
                        .path("schema"))
                .path("properties")
                .fieldNames()
                .forEachRemaining(names::add);
        return names;
    }

    private Map<String, Set<String>> known(java.util.function.Function<Route, List<String>> what) {
        Map<String, Set<String>> known = new TreeMap<>();
        routes.stream()
                .filter(route -> !route.isLocalOnly())
                .forEach(route -> known.put(route.method() + " " + route.path(), new TreeSet<>(what.apply(route))));
        return known;
    }

    @Test
    void routes_and_their_query_parameters_match_the_openapi_contract() {
        assertEquals(promised("query"), known(Route::query));
    }

    @Test
    void request_body_fields_match_the_openapi_contract() {
        assertEquals(promised("fields"), known(Route::fields));
    }
}
